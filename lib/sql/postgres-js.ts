// postgres.js 3 does not tie a transaction to its session:
//
//   BEGIN ── inbox row ── the server ends the session ── the pool reconnects ── the work's INSERT commits alone
import { hasMethods } from '../core/checks.ts';
import { ConfigurationError, warnOnce } from '../core/errors.ts';
import { type Sql, select } from './sql.ts';

const clients = new WeakMap<Sql, unknown>();

/** Notes the driver's object behind an adapter. */
export function withClient(client: unknown, sql: Sql): Sql {
  clients.set(sql, client);
  return sql;
}

const danger =
  'postgres.js 3 reconnects inside a transaction that the server has ended, so work of the inbox can commit twice';
const repair = 'upgrade to postgres.js 4, or use pg';

/**
 * Warns of postgres.js 3. Refusing it everywhere would stop programs that only a lost connection can harm.
 *
 * @throws ConfigurationError if the server ends idle transactions, so that any frozen worker can commit twice
 */
export async function checkPostgresJs(sql: Sql): Promise<void> {
  // A transaction of postgres.js is a function, and fits as an `Sql` without an adapter.
  const client = { ...Object(clients.get(sql) ?? sql) };
  // The driver tells no version. Its transactions have `rollback` since 4.0.
  if (!hasMethods(client, 'savepoint', 'unsafe', 'typed') || hasMethods(client, 'rollback')) return;
  const setting = 'idle_in_transaction_session_timeout';
  const [timeout] = await select(sql, { text: `SELECT current_setting('${setting}') AS id` });
  if (timeout?.id !== '0') {
    throw new ConfigurationError(
      `${danger}. The work did not run, because ${setting} is ${timeout?.id}; ${repair}`,
    );
  }
  warnOnce('postgres.js 3', `${danger}; ${repair}`);
}

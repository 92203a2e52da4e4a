import type { Attempt } from '../api/attempt.ts';
import type { Jsonified } from '../api/step.ts';
import { type Checks, checked, checkOptions, oneOf, whole } from '../core/checks.ts';
import { purgeableBefore } from './entry.ts';
import { InboxTable } from './inbox-table.ts';
import { checkSql, runOnce } from './once.ts';
import type { Sql } from './sql.ts';

/** Options of {@link sqlInbox}. */
export interface SqlInboxOptions {
  /** The kind of database. Use `'postgres'` for PGlite, and `'mysql'` for MariaDB. */
  readonly dialect: 'postgres' | 'mysql';
  /**
   * The inbox table, as `name` or `schema.name`, in letters, digits, `_` and `-`. The name has at most 50 characters. It
   * is quoted, so case matters. Consumers may share a table.
   * @default 'sqs_once_inbox'
   */
  readonly table?: string | undefined;
}

/** Options of `inbox.purge`. */
export interface PurgeOptions {
  /**
   * The most rows that one call deletes, from 1 to 1,000,000,000.
   * @default 100000
   */
  readonly maxRows?: number | undefined;
}

/** Makes work in your SQL database commit once. */
export interface SqlInbox {
  /** The SQL that creates the table and its index, for your migrations. It may be run more than once. */
  readonly schema: string;
  /**
   * Runs `work` and stores its result, both in your transaction. If that was committed before for this key and name, it
   * returns the stored result and does not run `work`. Let every error from it roll the transaction back.
   *
   * @param name 1 to 128 characters, without control characters, and unique in the handler
   * @param sql the transaction that `work` uses, through an adapter such as {@link fromPg}
   * @returns the result after JSON, also on the first run. It may have up to 64 KiB.
   * @throws ConfigurationError if the table is missing, and under `claim: 'with-commit'`
   * @throws TypeError for a pool in place of a transaction, a name used twice, or a result that cannot be stored. The
   * message is parked at once.
   * @throws KeyReusedError if the work was committed for another payload. The message is parked at once.
   */
  once<Value>(
    attempt: Attempt,
    name: string,
    sql: Sql,
    work: () => Value,
  ): Promise<Jsonified<Awaited<Value>>>;
  /**
   * Deletes the rows of work that was first claimed more than two retentions ago, 1,000 rows a statement. Give it the
   * pool, so that each portion commits by itself.
   *
   * @returns the number of rows. If that is `maxRows`, more may be left.
   * @throws ConfigurationError if the table is missing or an option is wrong
   */
  purge(sql: Sql, options?: PurgeOptions): Promise<number>;
}

const optionChecks = {
  dialect: oneOf('postgres', 'mysql'),
  table: {
    // PostgreSQL cuts names at 63 characters, and the index's name is 13 longer than the table's.
    fits: (table) => typeof table === 'string' && /^([\w-]{1,63}\.)?[\w-]{1,50}$/.test(table),
    give: 'name or schema.name, in letters, digits, "_" and "-", with at most 50 characters in the name',
  },
} satisfies Checks;

const purgeChecks = { maxRows: whole(1, 1_000_000_000) };

const rowsPerPortion = 1_000;

/**
 * An inbox in your PostgreSQL or MySQL database. It opens no connection. Claims and attempts stay in DynamoDB.
 *
 * @throws ConfigurationError for an unknown or impossible option
 * @example
 * ```ts
 * const inbox = sqlInbox({ dialect: 'postgres' });
 *
 * await pgTransaction(pool, (client) =>
 *   inbox.once(attempt, 'save-order', fromPg(client), async () => {
 *     await client.query('INSERT INTO orders (order_id) VALUES ($1)', [order.orderId]);
 *   }),
 * );
 * ```
 */
export function sqlInbox(options: SqlInboxOptions): SqlInbox {
  checkOptions('sqlInbox', options, optionChecks, "{ dialect: 'postgres' } or { dialect: 'mysql' }");
  const dialect = checked('dialect', options.dialect, optionChecks.dialect);
  const table = new InboxTable(dialect, options.table ?? 'sqs_once_inbox');
  return {
    schema: table.schema,
    once: (attempt, name, sql, work) => runOnce(table, attempt, name, sql, work) as never,
    purge: (sql, purgeOptions = {}) => purge(table, sql, purgeOptions),
  };
}

async function purge(table: InboxTable, sql: Sql, options: PurgeOptions): Promise<number> {
  checkSql('inbox.purge', sql);
  checkOptions('inbox.purge', options, purgeChecks, '{ maxRows }, or nothing');
  const { maxRows = 100_000 } = options;
  const beforeMillis = purgeableBefore(Date.now());
  let total = 0;
  while (total < maxRows) {
    const deleted = await table.deleteOld(sql, beforeMillis, Math.min(rowsPerPortion, maxRows - total));
    total += deleted;
    if (deleted < rowsPerPortion) break;
  }
  return total;
}

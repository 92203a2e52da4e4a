// The server ends a session while its worker is frozen.
import { execFileSync } from 'node:child_process';
import { sql } from 'drizzle-orm';
import { drizzle as onPg } from 'drizzle-orm/node-postgres';
import { drizzle as onPostgresJs } from 'drizzle-orm/postgres-js';
import { Pool, type PoolClient } from 'pg';
import postgres4 from 'postgres';
import postgres3 from 'postgres3';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { fromDrizzle, fromPg, pgTransaction } from '../../lib/sql/index.ts';
import type { Database } from '../support/sql/database.ts';
import { isSkipped, startPostgres } from '../support/sql/servers.ts';
import { openShop } from '../support/sql/shop.ts';

let url: string;

/** Blocks this process meanwhile, so that no client notices. */
function endSessions(): void {
  const query =
    "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND backend_type = 'client backend'";
  const program =
    'const pool = new (require("pg").Pool)({ connectionString: process.argv[1] }); pool.query(process.argv[2]).then(() => pool.end())';
  execFileSync(process.execPath, ['-e', program, url, query]);
}

function shopOn(database: Database) {
  onTestFinished(database.close);
  return openShop(database, 'postgres');
}

function postgresJsShop(version: 3 | 4, idleMillis: number, hasDrizzle = true) {
  const connect = (version === 3 ? postgres3 : postgres4) as typeof postgres4;
  const client = connect(url, { max: 1, connection: { idle_in_transaction_session_timeout: idleMillis } });
  const db = onPostgresJs(client);
  return shopOn({
    pool: fromDrizzle(db, sql),
    transaction: (work) =>
      hasDrizzle
        ? db.transaction((tx) => work(fromDrizzle(tx, sql)))
        : (client.begin((tx) => work(tx)) as never),
    close: () => client.end({ timeout: 0 }),
  });
}

function pgPool(): Pool {
  return new Pool({ connectionString: url, max: 1 })
    .on('error', () => {})
    .on('connect', (client) => client.on('error', () => {}));
}

describe.skipIf(isSkipped('postgres'))('Drizzle', () => {
  beforeAll(async () => {
    const server = await startPostgres();
    url = server.url;
    return server.stop;
  });

  test.each([true, false])(
    'postgres.js 3 with an idle timeout is refused; through Drizzle: %s',
    async (hasDrizzle) => {
      const { deliver, message, save, orders, claim } = await postgresJsShop(3, 60_000, hasDrizzle);
      await deliver(message('m1'), save);
      expect(claim()).toMatchObject({
        status: 'released',
        lastError: expect.stringContaining('upgrade to postgres.js 4'),
      });
      expect(await orders()).toEqual([]);
    },
  );

  test('postgres.js 3 without one works, with a warning', async () => {
    using warn = vi.spyOn(console, 'warn');
    const { deliver, message, save, orders } = await postgresJsShop(3, 0);
    await deliver(message('m1'), save);
    expect(await orders()).toEqual(['row 1']);
    expect(warn.mock.calls.join()).toContain('can commit twice');
  });

  test.each([
    { version: 3, idleMillis: 0, rows: ['row 1', 'row 2'] },
    { version: 4, idleMillis: 60_000, rows: ['row 2'] },
  ] as const)(
    'postgres.js $version commits $rows if its session ends in the work',
    async ({ version, idleMillis, rows }) => {
      const { deliver, message, save, insert, orders, inbox, database } = await postgresJsShop(
        version,
        idleMillis,
      );
      const reconnected = Promise.withResolvers<void>();
      let late: Promise<unknown> | undefined;
      await deliver(message('m1'), (attempt) =>
        database.transaction((tx) =>
          inbox.once(attempt, 'save', tx, () => {
            endSessions();
            late = reconnected.promise.then(() => insert(tx)).catch(() => {});
            return new Promise(() => {});
          }),
        ),
      );
      await vi.waitFor(orders, 60_000);
      reconnected.resolve();
      await late;
      await deliver(message('m1'), save);
      expect(await orders()).toEqual(rows);
    },
  );

  test('its own transaction on pg never releases a connection that has died', async () => {
    const pool = pgPool();
    await pool.query('SELECT 1');
    const held = new Set<PoolClient>();
    pool.on('acquire', (client) => held.add(client)).on('release', (_, client) => held.delete(client));
    endSessions();
    await expect(onPg(pool).transaction(async () => {})).rejects.toThrow('begin');
    expect(held.size).toBe(1);
  });

  test('inside pgTransaction it recovers', async () => {
    const pool = pgPool();
    const { deliver, message, save, orders, claim } = await shopOn({
      pool: fromPg(pool),
      transaction: (work) => pgTransaction(pool, (client) => work(fromDrizzle(onPg(client), sql))),
      close: () => pool.end(),
    });
    await deliver(message('m1'), (attempt) => {
      endSessions();
      return save(attempt);
    });
    await deliver(message('m1'), save);
    expect(claim()).toMatchObject({ status: 'completed', attempts: 2 });
    expect(await orders()).toEqual(['row 1']);
  });
});

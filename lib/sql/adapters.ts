// Each adapter describes only the methods that it calls, so neither the code nor the types depend on a driver.
import { hasMethods } from '../core/checks.ts';
import { StepUsageError } from '../core/errors.ts';
import { withClient } from './postgres-js.ts';
import type { Sql, SqlValue } from './sql.ts';

/**
 * Adapts a client or pool of pg, or a transaction or database of PGlite.
 *
 * @throws TypeError for anything without `query`
 */
export function fromPg(client: {
  query(text: string, values: SqlValue[]): PromiseLike<{ rows: unknown[] }>;
  getTransactionStatus?(): string | null;
}): Sql {
  checkArguments('fromPg', hasMethods(client, 'query'), 'a client of pg, or a transaction of PGlite');
  const sql: Sql = async (text, ...values) => {
    const numbered = text.reduce((before, part, place) => `${before}$${place}${part}`);
    return (await client.query(numbered, values)).rows;
  };
  // Newer clients of pg know their status, which saves a statement.
  return Object.assign(sql, { isInTransaction: () => client.getTransactionStatus?.() === 'T' });
}

/**
 * Adapts a connection or pool of `mysql2/promise`.
 *
 * @throws TypeError for anything without `query`, and for mysql2's callback API
 */
export function fromMysql2(connection: {
  query(options: { sql: string; rowsAsArray: boolean }, values: SqlValue[]): Promise<[unknown, unknown]>;
}): Sql {
  checkArguments(
    'fromMysql2',
    hasMethods(connection, 'query') && !hasMethods(connection, 'promise'),
    "a connection of 'mysql2/promise', or connection.promise()",
  );
  return async (text, ...values) => {
    const [rows] = await connection.query({ sql: text.join('?'), rowsAsArray: false }, values);
    return rows;
  };
}

/**
 * Adapts the `tx` of `prisma.$transaction(async (tx) => …)`, or the Prisma client.
 *
 * @throws TypeError for anything without `$queryRaw`
 */
export function fromPrisma(tx: { $queryRaw: Sql }): Sql {
  checkArguments('fromPrisma', hasMethods(tx, '$queryRaw'), 'the tx of prisma.$transaction');
  const sql: Sql = (text, ...values) => tx.$queryRaw(text, ...values);
  // Prisma removes `$connect` from the client of a transaction.
  return Object.assign(sql, { isInTransaction: () => !hasMethods(tx, '$connect') });
}

/**
 * Adapts a transaction or database of Drizzle.
 *
 * @param sql the `sql` that `drizzle-orm` exports
 * @throws TypeError if an argument is missing
 */
export function fromDrizzle<Query>(
  tx: { execute(query: NoInfer<Query>): PromiseLike<unknown> },
  sql: (text: TemplateStringsArray, ...values: SqlValue[]) => Query,
): Sql {
  checkArguments(
    'fromDrizzle',
    hasMethods(tx, 'execute') && typeof sql === 'function',
    "the transaction, and sql from 'drizzle-orm'",
  );
  return withClient(Object(tx).session?.client, async (text, ...values) => {
    try {
      return rowsOfDriver(await tx.execute(sql(text, ...values)));
    } catch (error) {
      // Drizzle's message lists the parameters, so it would put the work's result into logs.
      const { params, cause } = Object(error);
      throw params === undefined ? error : new Error('a query of the SQL inbox failed', { cause });
    }
  });
}

/** Drizzle passes on what its driver returns: `{ rows }`, `[rows, fields]`, or the rows. */
function rowsOfDriver(result: unknown): unknown {
  if (!Array.isArray(result)) return Object(result).rows;
  return Array.isArray(result[0]) ? result[0] : result;
}

/**
 * Adapts a transaction or database of Kysely. Its plugins do not see the inbox's statements.
 *
 * @param sql the `sql` that `kysely` exports
 * @throws TypeError if an argument is missing
 */
export function fromKysely<Executor>(
  trx: { withoutPlugins(): Executor },
  sql: (
    text: TemplateStringsArray,
    ...values: SqlValue[]
  ) => { execute(executor: NoInfer<Executor>): PromiseLike<{ rows: unknown[] }> },
): Sql {
  checkArguments(
    'fromKysely',
    hasMethods(trx, 'withoutPlugins') && typeof sql === 'function',
    "the transaction, and sql from 'kysely'",
  );
  const executor = trx.withoutPlugins();
  return async (text, ...values) => (await sql(text, ...values).execute(executor)).rows;
}

export function checkArguments(of: string, areRight: boolean, give: string): void {
  if (!areRight) throw new StepUsageError(`${of} cannot use what it was given; give ${give}`);
}

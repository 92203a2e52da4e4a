// pg and mysql2 have no transaction function, and their COMMIT does not throw if the database has rolled back.
import { hasMethods } from '../core/checks.ts';
import { inOpenTransaction } from '../steps/open-transaction.ts';
import { checkArguments } from './adapters.ts';
import { mysqlCodes } from './dialects.ts';
import { hasCode } from './sql.ts';

/**
 * Runs `work` in a transaction on a client from a pool of pg. It commits if `work` returns and rolls back if it throws.
 *
 * @throws Error if PostgreSQL rolled back at the commit, because `work` caught a SQL error and went on
 * @throws TypeError if `pool` is not a pool
 */
export async function pgTransaction<
  Client extends {
    query(text: string): Promise<{ command: string }>;
    on(event: 'error', listener: (error: Error) => void): unknown;
    off(event: 'error', listener: (error: Error) => void): unknown;
    release(destroy?: boolean): void;
  },
  Value,
>(
  // TypeScript infers from the last overloads, so both of pg's are listed.
  pool: { connect(): Promise<Client>; connect(callback: never): void },
  work: (client: Client) => Value,
): Promise<Awaited<Value>> {
  const isPool = hasMethods(pool, 'connect') && !hasMethods(pool, 'escapeLiteral');
  checkArguments('pgTransaction', isPool, 'a Pool of pg, not a Client');
  const client = await pool.connect();
  // Without a listener, a connection that the server closes between two statements would end the process.
  let broken: unknown;
  const noteBroken = (error: unknown) => {
    broken ??= error;
  };
  client.on('error', noteBroken);
  try {
    await client.query('BEGIN');
    const value = await inOpenTransaction(() => work(client));
    if (broken !== undefined) throw broken;
    const { command } = await client.query('COMMIT');
    if (command !== 'COMMIT') throw rolledBackError();
    return value;
  } catch (error) {
    await client.query('ROLLBACK').catch(noteBroken);
    throw error;
  } finally {
    client.off('error', noteBroken);
    client.release(broken !== undefined);
  }
}

/**
 * Runs `work` in a transaction on a connection from a pool of `mysql2/promise`. It commits if `work` returns and rolls
 * back if it throws.
 *
 * @throws Error if the transaction ended before the commit, as when `work` caught a deadlock and went on
 * @throws TypeError if `pool` is not such a pool
 */
export async function mysql2Transaction<
  Connection extends { query(text: string): Promise<unknown>; release(): void; destroy(): void },
  Value,
>(
  pool: { getConnection(): Promise<Connection> },
  work: (connection: Connection) => Value,
): Promise<Awaited<Value>> {
  const isPool = hasMethods(pool, 'getConnection') && !hasMethods(pool, 'promise');
  checkArguments('mysql2Transaction', isPool, "a pool of 'mysql2/promise', or pool.promise()");
  const connection = await pool.getConnection();
  try {
    await connection.query('BEGIN');
    // The savepoint lasts as long as the transaction.
    await connection.query('SAVEPOINT sqs_once_transaction');
    const value = await inOpenTransaction(() => work(connection));
    await connection.query('RELEASE SAVEPOINT sqs_once_transaction').catch((error) => {
      throw hasCode(error, mysqlCodes.noSuchSavepoint) ? rolledBackError() : error;
    });
    await connection.query('COMMIT');
    return value;
  } catch (error) {
    await connection.query('ROLLBACK').catch(() => connection.destroy());
    throw error;
  } finally {
    connection.release();
  }
}

function rolledBackError(): Error {
  return new Error(
    'the database ended the transaction before its commit, usually after a SQL error that was caught inside it; let SQL errors leave the transaction',
  );
}

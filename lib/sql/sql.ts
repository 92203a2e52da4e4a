import { StepUsageError } from '../core/errors.ts';
import { causesOf } from '../foreign-errors/causes.ts';

/** A parameter of one of the inbox's statements. */
export type SqlValue = string | number;

/**
 * How the inbox reaches your database: a tagged-template function that sends its values as parameters. It resolves to an
 * array with an object for each row. What it resolves to for a statement without rows is ignored.
 */
export interface Sql {
  (text: TemplateStringsArray, ...values: SqlValue[]): PromiseLike<unknown>;
  /** True where the driver knows that a transaction is open. Otherwise the inbox asks the database. */
  isInTransaction?(): boolean;
}

/** SQL text with a `?` for each value. */
export interface Statement {
  readonly text: string;
  readonly values?: readonly SqlValue[];
}

export async function execute(sql: Sql, { text, values = [] }: Statement): Promise<unknown> {
  const parts = text.split('?');
  return await sql(Object.assign(parts, { raw: [...parts] }), ...values);
}

/** Runs a statement that returns rows with an `id`. */
export async function select<Row = { readonly id: string }>(sql: Sql, statement: Statement): Promise<Row[]> {
  const rows = await execute(sql, statement);
  if (Array.isArray(rows) && rows.every((row) => typeof row?.id === 'string')) return rows;
  throw new StepUsageError(
    "the inbox's sql function did not resolve to an array with an object for each row; use an adapter such as fromPg(client), or return only the rows",
  );
}

/** Whether the database answered with this SQLSTATE of PostgreSQL or error number of MySQL, however it is wrapped. */
export function hasCode(thrown: unknown, wanted: string): boolean {
  return causesOf(thrown).some(({ code, errno, meta }) => {
    const prisma = Object(meta);
    return [code, errno, prisma.code, prisma.driverAdapterError?.cause?.originalCode]
      .map(String)
      .includes(wanted);
  });
}

/** Resolves to false if the statement fails with this code. Other errors are thrown. */
export async function succeeds(sql: Sql, text: string, unlessCode: string): Promise<boolean> {
  try {
    await execute(sql, { text });
    return true;
  } catch (error) {
    if (hasCode(error, unlessCode)) return false;
    throw error;
  }
}

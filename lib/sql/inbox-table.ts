import { ConfigurationError, shown } from '../core/errors.ts';
import { type Dialect, dialects, dialectThatRefused } from './dialects.ts';
import type { Entry, NewEntry } from './entry.ts';
import { checkPostgresJs } from './postgres-js.ts';
import { execute, hasCode, type Sql, select } from './sql.ts';

/** Every statement on one inbox table. */
export class InboxTable {
  readonly schema: string;
  private readonly name: string;
  private readonly quoted: string;
  private readonly dialectName: string;
  private readonly dialect: Dialect;

  /** @param name is checked already: it becomes part of the statements */
  constructor(dialectName: keyof typeof dialects, name: string) {
    const dialect = dialects[dialectName];
    const path = name.split('.');
    this.name = name;
    this.quoted = path.map(dialect.quote).join('.');
    this.dialectName = dialectName;
    this.dialect = dialect;
    this.schema = dialect.schema(this.quoted, dialect.quote(`${path.at(-1)}_purge_at_idx`));
  }

  /** Inserts the entry unless its id is taken, and returns the locked row. Undefined outside a transaction. */
  async reserve(sql: Sql, entry: NewEntry): Promise<Entry | undefined> {
    const { dialect, quoted } = this;
    await checkPostgresJs(sql);
    try {
      if (!(sql.isInTransaction?.() || (await dialect.isInTransaction(sql, quoted)))) return undefined;
      const row = await dialect.write(sql, quoted, entry.id, {
        text: `INSERT INTO ${quoted} (owner, message, fingerprint, reusable_at, purge_at, id) VALUES (?, ?, ?, ?, ?, ?) ${dialect.orLock}`,
        values: valuesOf(entry),
      });
      return row && { ...row, reusableAt: Number(row.reusable) };
    } catch (error) {
      throw this.explain(error);
    }
  }

  /** Gives the locked row to new work under the same key. */
  async takeOver(sql: Sql, entry: NewEntry): Promise<void> {
    await execute(sql, {
      text: `UPDATE ${this.quoted} SET owner = ?, message = ?, fingerprint = ?, reusable_at = ?, purge_at = ?, result = NULL WHERE id = ?`,
      values: valuesOf(entry),
    });
  }

  /** Notes in the locked row that this attempt has used its name. */
  async markUsed(sql: Sql, { id, owner }: NewEntry): Promise<void> {
    await execute(sql, { text: `UPDATE ${this.quoted} SET owner = ? WHERE id = ?`, values: [owner, id] });
  }

  /** False if the row is gone, because the transaction was rolled back. */
  async storeResult(sql: Sql, { id, owner }: NewEntry, json: string): Promise<boolean> {
    const row = await this.dialect.write(sql, this.quoted, id, {
      text: `UPDATE ${this.quoted} SET result = ? WHERE id = ? AND owner = ?`,
      values: [toAscii(json), id, owner],
    });
    return row?.owner === owner;
  }

  /** Deletes up to `limit` rows, without waiting for those that a transaction has locked. Returns their number. */
  async deleteOld(sql: Sql, beforeMillis: number, limit: number): Promise<number> {
    try {
      const rows = await select(sql, {
        text: `SELECT id FROM ${this.quoted} WHERE purge_at < ? ORDER BY purge_at LIMIT ${limit} FOR UPDATE SKIP LOCKED`,
        values: [beforeMillis],
      });
      if (rows.length === 0) return 0;
      // New work may have taken a row over since, so its time is tested again.
      await execute(sql, {
        text: `DELETE FROM ${this.quoted} WHERE purge_at < ? AND id IN (${rows.map(() => '?').join(', ')})`,
        values: [beforeMillis, ...rows.map(({ id }) => id)],
      });
      return rows.length;
    } catch (error) {
      throw this.explain(error);
    }
  }

  /** Other errors stay as they are: the user's code retries a transaction by their codes. */
  private explain(cause: unknown): unknown {
    if (this.dialect.missingCodes.some((code) => hasCode(cause, code))) {
      return new ConfigurationError(
        `the inbox table ${shown(this.name)} is missing or has other columns; create it in a migration with the SQL in inbox.schema`,
        { cause },
      );
    }
    const spoken = dialectThatRefused(cause);
    if (spoken === undefined || spoken === this.dialectName) return cause;
    return new ConfigurationError(
      `the inbox has dialect: '${this.dialectName}', which this database does not understand; give dialect: '${spoken}'`,
      { cause },
    );
  }
}

function valuesOf({ owner, message, fingerprint, reusableAt, purgeAt, id }: NewEntry) {
  return [owner, message, fingerprint, reusableAt, purgeAt, id];
}

/** The same JSON, in characters that every character set of a table or a connection keeps. */
function toAscii(json: string): string {
  return json.replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

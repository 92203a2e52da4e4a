// What versions from 0.2.0 on store in the SQL inbox.
import type { PGlite } from '@electric-sql/pglite';
import type * as Sql from '../../lib/sql/index.ts';
import { createWorld, type Delivery, type Version, type World } from './world.ts';

interface SqlVersion extends Version {
  readonly sql: typeof Sql;
}

export interface StoredInbox {
  readonly atMillis: number;
  /** Users have run these statements in their own migrations. */
  readonly schemas: Readonly<Record<Sql.SqlInboxOptions['dialect'], string>>;
  readonly rows: readonly Readonly<Record<string, unknown>>[];
}

const results = { order: { at: new Date(0), lines: [5, 'é🎉\0', null] }, 'no-result': undefined };

function deliver({ sql }: SqlVersion, database: PGlite, world: World, message: Delivery): Promise<void> {
  const inbox = sql.sqlInbox({ dialect: 'postgres' });
  return world.deliver({
    ...message,
    options: { key: () => 'A-17' },
    work: (attempt) =>
      database.transaction(async (tx) => {
        for (const [name, value] of Object.entries(results)) {
          const result = await inbox.once(attempt, name, sql.fromPg(tx), () => {
            world.observed.push({ worked: name });
            return value;
          });
          world.observed.push({ name, result });
        }
      }),
  });
}

export async function writeInbox(
  version: SqlVersion,
  database: PGlite,
  atMillis: number,
): Promise<StoredInbox> {
  const postgres = version.sql.sqlInbox({ dialect: 'postgres' }).schema;
  const mysql = version.sql.sqlInbox({ dialect: 'mysql' }).schema;
  await database.exec(`DROP TABLE IF EXISTS sqs_once_inbox; ${postgres}`);
  await deliver(version, database, createWorld(version, atMillis), {});
  const { rows } = await database.query<Record<string, unknown>>('SELECT * FROM sqs_once_inbox ORDER BY id');
  return { atMillis, schemas: { postgres, mysql }, rows };
}

/** What each later message observes. Its claim table is empty, so only the inbox can know of the work. */
export async function readInbox(
  version: SqlVersion,
  database: PGlite,
  { atMillis, schemas, rows }: StoredInbox,
) {
  await database.exec(`DROP TABLE IF EXISTS sqs_once_inbox; ${schemas.postgres}`);
  await database.query(
    'INSERT INTO sqs_once_inbox SELECT * FROM json_populate_recordset(NULL::sqs_once_inbox, $1)',
    [rows],
  );
  async function observe(message: Delivery, days = 0): Promise<readonly unknown[]> {
    const world = createWorld(version, atMillis + days * 86_400_000);
    await deliver(version, database, world, message);
    return world.observed;
  }
  return {
    'a second copy': await observe({ messageId: 'copy' }),
    'the corrected message': await observe({ body: { cents: 7 } }),
    'another payload': await observe({ messageId: 'other', body: { cents: 7 } }),
    'the key after its retention': await observe({ messageId: 'new' }, 100),
  };
}

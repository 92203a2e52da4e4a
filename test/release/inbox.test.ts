import { PGlite } from '@electric-sql/pglite';
import { afterAll, expect, test } from 'vitest';
import * as lib from '../../lib/index.ts';
import * as sql from '../../lib/sql/index.ts';
import * as testing from '../../testing/index.ts';
import { readInbox, writeInbox } from './inbox-case.ts';
import { recorded } from './recordings.ts';

const today = { lib, sql, testing };
const { observed, ...stored } = recorded('0.2.0', 'inbox');
const database = await PGlite.create();
afterAll(() => database.close());

test('inbox rows of 0.2.0 mean the same, in the table that it created', async () => {
  expect(await readInbox(today, database, stored)).toEqual(observed);
});

test('for a rollback, the inbox still has the tables and rows of 0.2.0', async () => {
  const rows = stored.rows.map(({ owner, ...stable }) => stable);
  expect(await writeInbox(today, database, stored.atMillis)).toMatchObject({ ...stored, rows });
});

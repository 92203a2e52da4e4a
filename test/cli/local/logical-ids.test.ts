import { expect, onTestFinished, test } from 'vitest';
import { readTemplate } from '../../../cli/local/template/read.ts';
import { seedStack } from '../../../cli/local/template/seed.ts';
import { startLocalAws } from '../../../testing/index.ts';
import { saved } from './saved-file.ts';

test("a table is created although its logical id is too short for a table's name", async () => {
  const aws = await startLocalAws();
  onTestFinished(() => aws.stop());
  const Resources = { Db: { Type: 'AWS::Serverless::SimpleTable' } };
  const { tables } = await seedStack(aws, readTemplate(saved(JSON.stringify({ Resources }))));
  expect(tables.get('Db')).toBe('Db_');
}, 60_000);

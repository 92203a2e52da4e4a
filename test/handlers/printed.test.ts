// The recipes print the handlers that the tests run.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { root } from '../../scripts/docs/pages.ts';

const read = (path: string) => readFileSync(`${root}/${path}`, 'utf8');

test.each(['stripe-webhook', 'update-subscription', 'send-payouts', 'pay-recipient'])(
  'docs/recipes.md prints %s as it is',
  (name) => {
    const path = `handlers/${name}.ts`;
    const printed = read('docs/recipes.md').split(`// ${path}\n`)[1]?.split('```')[0];
    expect(printed).toBe(read(path).replace(/'\.\.\/lib\/index\.ts';.*/, "'sqs-once';"));
  },
);

// A handler that Lambda would not find is refused at synth, and one that it would find never is.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Stack } from 'aws-cdk-lib';
import { type FunctionProps, Runtime } from 'aws-cdk-lib/aws-lambda';
import { type BundlingOptions, OutputFormat } from 'aws-cdk-lib/aws-lambda-nodejs';
import { afterAll, expect, it, vi } from 'vitest';
import { checkHandlerExport } from '../../infra/checks/handler-export.ts';
import { IdempotentConsumer } from '../../infra/index.ts';
import { entry, inlineFunction, refusal, unbundled, warnings } from './stack.ts';

// Inside the repository, where esbuild is installed.
mkdirSync('cdk.out', { recursive: true });
const folder = mkdtempSync(resolve('cdk.out/exports-'));
writeFileSync(join(folder, 'package.json'), '{}');
writeFileSync(join(folder, 'module.ts'), 'export const handler = () => {};');
writeFileSync(join(folder, 'other.ts'), 'export const other = () => {};');
writeFileSync(join(folder, 'package.ts'), "export * from 'a-package';");
writeFileSync(join(folder, 'common.cjs'), 'exports.handler = () => {};');
afterAll(() => rmSync(folder, { recursive: true }));

/** Checks a source without the CDK's bundling, which takes a second. */
function checking(source: string, props: Partial<FunctionProps> = {}, bundling: BundlingOptions = {}) {
  return (stack: Stack): void => {
    const file = join(folder, 'entry.ts');
    writeFileSync(file, source);
    checkHandlerExport(inlineFunction(stack, props), file, { format: OutputFormat.ESM, ...bundling });
  };
}

it('the construct refuses a wrong name, unless nothing is bundled', () => {
  // Set by `npm exec -c`, and read by the CDK's `npx esbuild` as its own.
  vi.stubEnv('npm_config_call', undefined);
  const build = (stack: Stack) => new IdempotentConsumer(stack, 'Payments', { entry, handler: 'main' });
  expect(refusal(build)).toContain('pay.ts does not export main; it exports handler.');
  expect(warnings((stack) => build(unbundled(stack)))).toEqual([]);
}, 60_000);

it.each([
  ['const handler = () => {};', 'nothing'],
  ['export type handler = () => void;', 'nothing'],
  ['export const Handler = () => {}; // export { handler }', 'Handler'],
  ["export * from './other.ts';", 'other'],
  ["export * from './common.cjs';", 'nothing'],
])('refuses %s', (source, exported) => {
  expect(refusal(checking(source))).toContain(`does not export handler; it exports ${exported}.`);
});

it('refuses a default export in the format CJS, where Lambda does not look into it', () => {
  const build = checking('export default { handler() {} };', {}, { format: OutputFormat.CJS });
  expect(refusal(build)).toContain('it exports default.');
});

it.each<Parameters<typeof checking>>([
  ['export const { handler } = make();'],
  ["export { other as handler } from './other.ts';"],
  ["export * from './module.ts';"],
  ["export * from 'a-package';"],
  ["export * from './common.cjs';", {}, { format: OutputFormat.CJS }],
  ["export * from './package.ts';"],
  ['exports.handler = () => {};'],
  ['export const other = 1; module.exports = { handler() {} };', {}, { format: OutputFormat.CJS }],
  ['export const orders = { pay() {} };', { handler: 'index.orders.pay' }],
  ['export const wrapped = () => {};', { handler: '/opt/nodejs/monitor.handler' }],
  ['export const main = () => {};', {}, { footer: 'export { main as handler };' }],
])('accepts %s', (...given) => {
  expect(warnings(checking(...given))).toEqual([]);
});

it.each([
  ['export default make();', 'it exports default'],
  ['exports.handler = () => {};', 'format: OutputFormat.CJS'],
])('warns of %s on Node.js 22', (source, said) => {
  expect(warnings(checking(source, { runtime: Runtime.NODEJS_22_X }))).toEqual([
    expect.stringContaining(said),
  ]);
});

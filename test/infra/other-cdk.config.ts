// Runs the tests of the constructs with the CDK that is installed in the folder `CDK_PROJECT`.
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { defineConfig } from 'vitest/config';

const { CDK_PROJECT: project } = process.env;
if (project === undefined)
  throw new Error('set CDK_PROJECT to a folder with aws-cdk-lib, constructs and esbuild installed');
const inProject = createRequire(resolve(project, 'package.json'));

export default defineConfig({
  plugins: [
    {
      name: 'other-cdk',
      enforce: 'pre',
      resolveId: (id) => (/^(aws-cdk-lib|constructs)(\/|$)/.test(id) ? inProject.resolve(id) : undefined),
    },
  ],
  test: {
    include: ['test/infra/*.test.ts', 'test/release/constructs.test.ts'],
    // cdk-nag and the example app need today's CDK.
    exclude: ['test/infra/{nag,shop-stack}.test.ts'],
    setupFiles: ['test/support/seed.ts'],
    // Cached modules would import the CDK of an earlier run.
    fsModuleCache: false,
    // Where the CDK finds no esbuild it must fail, not pull an image.
    env: { CDK_DOCKER: 'false' },
    isolate: false,
    testTimeout: 120_000,
  },
});

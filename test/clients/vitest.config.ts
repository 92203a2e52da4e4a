import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/clients/*.test.ts'],
    globalSetup: 'test/clients/prepare.ts',
    env: { AWS_EC2_METADATA_DISABLED: 'true' },
    // Node.js loads the bundles as they are.
    server: { deps: { external: [/clients\/dist\//] } },
    silent: 'passed-only',
    // A port that one test needs to be closed must not be opened by another.
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 180_000,
  },
});

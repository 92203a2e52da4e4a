import { defineConfig } from 'vitest/config';

// `npm run test:runtime`: what the CDK synthesizes, on AWS's own runtime client. The timeout only ends a test that hangs.
export default defineConfig({
  test: {
    include: ['test/runtime/*.test.ts'],
    globalSetup: 'test/runtime/install-client.ts',
    // The files mostly wait, so they run side by side also on two cores.
    maxWorkers: 2,
    testTimeout: 180_000,
  },
});

import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

// Beside `npm test`, because it needs a build and a registry: `npm run test:package`.
export default defineConfig({
  test: {
    include: ['test/package/*.spec.ts'],
    globalSetup: 'test/package/pack-once.ts',
    // Vitest keeps one core for itself, so on two cores it would run one install after the other.
    maxWorkers: availableParallelism(),
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});

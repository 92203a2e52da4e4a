import type { TestProject } from 'vitest/node';
import { makeProject, pack } from './installed.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The path of the packed package. */
    tarball: string;
  }
}

/** Packs the package once for all test files. */
export default async function packOnce(tests: TestProject): Promise<() => PromiseLike<void>> {
  const packed = await makeProject('packed');
  tests.provide('tarball', await pack(packed.folder));
  return () => packed[Symbol.asyncDispose]();
}

import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { normalizePath, parseAst } from 'vite';
import { defineConfig, type Plugin } from 'vitest/config';

/**
 * Broken twins replace an exported function by its name, wherever its file lies and whoever calls it
 * (`test/support/stand-ins.ts`). An export can be assigned anew inside its own module, so each module offers its
 * exports to the twin that is being loaded, if there is one.
 */
function standIns(): Plugin {
  const rooms = ['lib', 'testing', 'cli'].map((room) => `${normalizePath(import.meta.dirname)}/${room}/`);
  return {
    name: 'stand-ins',
    transform(code, id) {
      if (!rooms.some((room) => id.startsWith(room))) return;
      const file = normalizePath(relative(import.meta.dirname, id));
      const offer = (name: string) =>
        `${name} = globalThis.standIn(${JSON.stringify(name)}, ${name}, "${file}");`;
      let functions = '';
      let rest = code;
      for (const statement of parseAst(code).body.toReversed()) {
        const declared = statement.type === 'ExportNamedDeclaration' ? statement.declaration : null;
        if (declared?.type === 'FunctionDeclaration') functions += offer(declared.id?.name ?? '');
        if (declared?.type !== 'VariableDeclaration') continue;
        const names = declared.declarations.flatMap(({ id }) => (id.type === 'Identifier' ? [id.name] : []));
        const written = rest.slice(declared.start, declared.end).replace(/^const/, 'let');
        const offered = `;if (globalThis.standIn) { ${names.map(offer).join(' ')} }`;
        rest = rest.slice(0, declared.start) + written + offered + rest.slice(declared.end);
      }
      // Functions exist before their module's first line runs.
      return { code: `if (globalThis.standIn) { ${functions} } ${rest}`, map: null };
    },
  };
}

export default defineConfig({
  plugins: [standIns()],
  test: {
    include: ['test/**/*.test.ts'],
    // Whole programs in real processes, minutes long: `npm run test:e2e`.
    // The tests in test/package belong to projects that `npm run test:package` creates.
    // Those in test/clients and test/runtime need packages that `npm run test:clients` and `test:runtime` install.
    exclude: ['test/clients/**', 'test/e2e/**', 'test/package/**', 'test/runtime/**'],
    setupFiles: ['test/support/afresh.ts', 'test/support/overhear.ts', 'test/support/seed.ts'],
    // A third of the time would go into starting a process for each file and loading the same libraries there.
    isolate: false,
    testTimeout: 20_000,
    // Some tests wait for emulators or other programs.
    maxWorkers: availableParallelism() + 1,
  },
});

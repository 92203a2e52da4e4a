import type { Runtime } from 'aws-cdk-lib/aws-lambda';
import { type BundlingOptions, OutputFormat } from 'aws-cdk-lib/aws-lambda-nodejs';

/** On one line, because older CDKs pass the banner through a shell. */
const declareRequire =
  "import { createRequire as createRequireForBundle } from 'node:module';" +
  'const require = createRequireForBundle(import.meta.url);';

/** Replaced where they are used. Declared in the banner, they would clash with a module that declares its own. */
const commonJsPaths = { __dirname: 'import.meta.dirname', __filename: 'import.meta.filename' };

/** The user's options for esbuild, over ours. */
export function bundlingOptions(runtime: Runtime, given: BundlingOptions = {}): BundlingOptions {
  const options = {
    format: OutputFormat.ESM,
    target: runtime.name.replace(/^nodejs(\d+)\..*$/, 'node$1'),
    mainFields: ['module', 'main'],
    ...given,
  };
  return options.format === OutputFormat.ESM ? withCommonJsNames(options) : options;
}

/** CommonJS packages use `require`, `__dirname` and `__filename`, which an ES module does not have. */
function withCommonJsNames(options: BundlingOptions): BundlingOptions {
  // A hashbang is valid only at the very start of a file.
  const banner = options.banner?.replace(/^#!/, '//') ?? '';
  const paths = Object.entries(commonJsPaths).filter(([name]) => !provides(banner, name));
  return {
    ...options,
    banner: provides(banner, 'require') ? banner : declareRequire + banner,
    define: { ...Object.fromEntries(paths), ...options.define },
    // For a target before ES2020, esbuild would make `import.meta` an empty object.
    esbuildArgs: { '--supported:import-meta': 'true', ...options.esbuildArgs },
  };
}

const stringsAndComments = /(['"`])(?:\\.|(?!\1)[^\\])*\1|\/\*.*?\*\/|\/\/[^\n]*/gs;

/** Whether a banner sets a name itself: its code has the name, and does not only use it or have it as a key. */
function provides(banner: string, name: string): boolean {
  const code = banner.replace(stringsAndComments, ' ');
  return new RegExp(String.raw`\bfunction\s+${name}\b|(?<!typeof\s+)\b${name}\b(?!\s*[(.:])`).test(code);
}

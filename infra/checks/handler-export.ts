import { createRequire } from 'node:module';
import { Stack } from 'aws-cdk-lib';
import { type BundlingOptions, type NodejsFunction, OutputFormat } from 'aws-cdk-lib/aws-lambda-nodejs';
import { runAtSynth, warn } from '../at-synth.ts';
import { functionResource } from './settings.ts';

/** Fails synth if the entry does not export the handler. Lambda would say so only at the first message. */
export function checkHandlerExport(fn: NodejsFunction, entry: string, bundling: BundlingOptions): void {
  // A footer or a command may add the export after esbuild.
  if (!Stack.of(fn).bundlingRequired || bundling.footer || bundling.commandHooks) return;
  runAtSynth(fn, () => {
    // A monitoring layer may have put its own handler in front.
    const name = /^index\.([^.]+)/.exec(functionResource(fn)?.handler ?? '')?.[1];
    if (name === undefined) return;
    const isModule = bundling.format === OutputFormat.ESM;
    const exported = exportsOf(entry, isModule);
    if (exported === undefined) return;
    if (exported === 'commonjs') {
      if (isModule) warn(fn, 'handlerExport', hiddenCommonJsExports(fn, entry));
    } else if (!exported.includes(name)) {
      const missing =
        `${entry} does not export ${name}; it exports ${exported.join(', ') || 'nothing'}. ` +
        `Export the function as ${name}, or give the name of its export as the prop handler`;
      // From Node.js 24 on, Lambda also looks for the handler among the members of an ES module's default export.
      if (isModule && exported.includes('default')) warn(fn, 'handlerExport', missing);
      else fn.node.addValidation({ validate: () => [missing] });
    }
  });
}

/** In an ES module, esbuild makes `module.exports` the default export. */
function hiddenCommonJsExports(fn: NodejsFunction, entry: string): string | undefined {
  if (fn.runtime.name !== 'nodejs22.x') return undefined;
  return `${entry} is CommonJS, and nodejs22.x does not find its exports in an ES module; give bundling: { format: OutputFormat.CJS }`;
}

/** esbuild does not list what `export *` takes from a package. What it takes from CommonJS, an ES module does not export. */
const unlistedInModule = /^(export \*|\s*__reExport\(\w+, (?!__toESM\(require_))/m;

/** In a CommonJS bundle every `export *` works, and any file can assign to `exports`. */
const unlistedInCommonJs = /^export \*|__reExport\(|\bmodule\.exports\b|\bexports[.[,]/m;

/** The names that a file exports, read without running it. Undefined where they cannot be known. */
function exportsOf(entry: string, isModule: boolean): readonly string[] | 'commonjs' | undefined {
  try {
    const esbuild: typeof import('esbuild') = createRequire(entry)('esbuild');
    const { metafile, outputFiles } = esbuild.buildSync({
      entryPoints: [entry],
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
      metafile: true,
      write: false,
      logLevel: 'silent',
    });
    const [output] = Object.values(metafile.outputs);
    if (metafile.inputs[output?.entryPoint ?? '']?.format === 'cjs') return 'commonjs';
    const unlisted = isModule ? unlistedInModule : unlistedInCommonJs;
    return unlisted.test(outputFiles[0]?.text ?? '') ? undefined : output?.exports;
  } catch {
    // The CDK has bundled the file already, so it did that in Docker or with options that are missing here.
    return undefined;
  }
}

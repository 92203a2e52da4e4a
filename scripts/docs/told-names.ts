import { existsSync, readFileSync } from 'node:fs';
import { type Block, blocks, files, type Page, root, walk } from './pages.ts';

/** Names of others, and of the reader's own code, that the pages use. */
const foreign: readonly string[] = [
  'vX',
  // TypeScript's ways to resolve modules, and Middy's option.
  'nodenext',
  'timeoutEarlyInMillis',
  // Powertools', which docs/migration.md translates.
  'makeIdempotent',
  'SqsFifoPartialProcessor',
  'eventKeyJmesPath',
  'payloadValidationJmesPath',
  'expiresAfterSeconds',
  'keyPrefix',
  'responseHook',
  'useLocalCache',
  // Stripe's, Jest's and Terraform's.
  'past_due',
  'ts-jest',
  'source_code_hash',
  // MySQL's.
  'wait_timeout',
  // AWS's.
  'cacheMiddleware',
  'GetObject',
  'cloudformation',
  'stopTimeout',
  'WarmThroughput',
  'WriteUnitsPerSecond',
  'AWSLambdaSQSQueueExecutionRole',
  'DescribeTable',
  'Scan',
  'SendEmail',
  'AWS_ENDPOINT_URL_SESV2',
];

/** What a page writes as code and nobody knows: a name that was changed, a file that moved. */
export function unknownNames(pages: readonly Page[]): readonly string[] {
  const ours = [...ourWords()];
  // An IAM action is known by the SDK command that needs it.
  const actions = ours.map((word) => word.replace(/Command$/, ''));
  const everywhere = [...ours, ...actions, ...foreign];
  return pages.flatMap((page) => {
    const { path, tokens } = page;
    const known = new Set([...everywhere, ...wordsOf(blocks(page))]);
    const spans = [...walk(tokens)].flatMap((token) =>
      token.type === 'codespan' ? [token.text as string] : [],
    );
    return [...new Set(spans)].flatMap((span) => {
      const why = isPath(span) ? missingFile(span) : unknownWord(span, known);
      return why === undefined ? [] : [`${path}: ${why}`];
    });
  });
}

/** What is listed here and not written anywhere any more. */
export function unusedForeignNames(pages: readonly Page[]): readonly string[] {
  return foreign
    .filter((name) => !pages.some(({ text }) => text.includes(name)))
    .map((name) => `scripts/docs/told-names.ts: no page writes ${name}`);
}

function isPath(span: string): boolean {
  return (
    /^(lib|infra|handlers|test|docs|scripts|bench|emulators|reference)\/[\w./-]+$/.test(span) &&
    !/NN/.test(span)
  );
}

function missingFile(span: string): string | undefined {
  return existsSync(`${root}/${span}`) ? undefined : `there is no ${span}`;
}

/** Of a span that is one name: `a`, `.a`, `a.b`, `a(…)`, `--a`. Anything longer is an example, and compiled as such elsewhere. */
function unknownWord(span: string, known: ReadonlySet<string>): string | undefined {
  const [, name = ''] = /^(?:--|\.)?([A-Za-z][\w.:-]*)(?:\(.*\))?$/.exec(span) ?? [];
  const lost = name.split(/[.:]/).find((word) => word.length > 1 && !known.has(word));
  return lost === undefined ? undefined : `nobody knows ${span}`;
}

function ourWords(): ReadonlySet<string> {
  const sources = files(
    'lib/*.ts',
    'infra/*.ts',
    'testing/*.ts',
    'cli/*.ts',
    'handlers/*.ts',
    'test/support/*.ts',
    'package.json',
  );
  return new Set(sources.flatMap((file) => wordsIn(readFileSync(`${root}/${file}`, 'utf8'))));
}

/** What a page's own programs declare; that these are right is checked elsewhere. */
function wordsOf(shown: readonly Block[]): readonly string[] {
  return shown.flatMap(({ code }) => wordsIn(code));
}

function wordsIn(text: string): readonly string[] {
  return text.match(/[A-Za-z][\w-]*/g) ?? [];
}

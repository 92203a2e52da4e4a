import { compared, type Row } from './measure.ts';
import type { Spread } from './statistics.ts';

/** Where and when figures were taken: without that they mean nothing. */
export interface Circumstances {
  readonly date: string;
  readonly machine: string;
  readonly node: string;
  readonly peer: string;
  /** What else the machine did, as one-minute load. */
  readonly loadBefore: number;
  readonly seconds: number;
}

/** A machine that does more than this is not quiet. */
const quietLoad = 0.5;

const method = `Written by \`npm run bench\`; do not edit. Nothing here ran on AWS. The sides take turns in one warm process, with one
local DynamoDB and the same handler times, so compare only figures of one run. Each figure is a median, with the middle half of the
samples in brackets. A ratio is the median of the rounds’ ratios.`;

const aboutWork = `Each handler waits 20 to 80 ms, and 5 ms are added to each request to the table. Options have their defaults unless
a row names them. The limit is the slowest handler and two round trips; in one FIFO group, the sum of these for each message. With
steps, the handler’s time is split among them, and Powertools has one \`makeIdempotent\` for each. Ratios are sqs-once ÷ Powertools:
less is better.`;

const aboutInbox = `The inbox rows insert one order into PostgreSQL on the same machine. Powertools has no inbox, so it runs the plain
transaction. A database farther away adds its distance to each of the [inbox’s statements](../docs/sql.md).`;

const aboutExisting = `The handler works on its records side by side, 20 to 80 ms each. A round trip is a read of a missing row, with
the 5 ms that are added to each request.`;

const aboutCost = `Write units as the local DynamoDB reports them. Dollars are on-demand writes and storage, without backups, at
[these prices](../docs/cost.md).`;

export function markdownOf(rows: readonly Row[], circumstances: Circumstances): string {
  const works = rows.filter(({ work }) => work !== undefined);
  const costs = rows.filter(({ isCost }) => isCost);
  const existing = rows.filter(({ isOfExisting }) => isOfExisting);
  const others = rows.filter((row) => ![...works, ...costs, ...existing].includes(row));
  const parts = [
    '# Benchmark results',
    ...(works.length > 0 ? ['## Real work', aboutWork, workTable(works)] : []),
    ...inboxSection(works),
    ...(existing.length > 0 ? ['## An existing handler', aboutExisting, sideTable(existing)] : []),
    ...(costs.length > 0 ? ['## Cost', aboutCost, sideTable(costs)] : []),
    ...(others.length > 0 ? ['## More figures', sideTable(others)] : []),
    '## How it was measured',
    method,
    factsOf(circumstances).join('\n'),
  ];
  return `${parts.join('\n\n')}\n`;
}

/** One line for each workload. */
function workTable(rows: readonly Row[]): string {
  const lines = [...Map.groupBy(rows, ({ work = '' }) => work)].map(([work, own]) => {
    const [time, processor, requests] = ['time', 'processor', 'requests'].map((name) =>
      own.find(({ measure }) => measure === name),
    );
    return [
      work,
      ...[compared.ours, compared.peer, 'limit'].map((side) => figureText(time, side, medianText)),
      ratioText(time),
      ratioText(processor),
      ...[compared.ours, compared.peer].map((side) => figureText(requests, side, medianText)),
    ];
  });
  return table(
    [
      compared.ours,
      compared.peer,
      'limit',
      'time ratio',
      'processor ratio',
      'requests a message',
      '… of Powertools',
    ],
    lines,
  );
}

/** The same handlers of sqs-once, with the inbox and without. */
function inboxSection(rows: readonly Row[]): readonly string[] {
  const lines = rows.flatMap(({ work = '', measure, figures }) => {
    const { [compared.ours]: withInbox, [compared.withoutInbox]: without } = figures;
    if (measure !== 'time' || withInbox === undefined || without === undefined) return [];
    return [[work, `${spreadText(without)} ms`, (withInbox.median / without.median).toFixed(2)]];
  });
  return lines.length === 0
    ? []
    : [aboutInbox, table(['sqs-once without the inbox', 'with ÷ without'], lines)];
}

/** One line for each row, and a column for each side. */
function sideTable(rows: readonly Row[]): string {
  const sides = sidesOf(rows);
  const hasRatio = rows.some(({ ratio }) => ratio !== undefined);
  const lines = rows.map((row) => [
    row.measure,
    ...sides.map((side) => figureText(row, side, spreadText)),
    ...(hasRatio ? [ratioText(row)] : []),
  ]);
  return table(hasRatio ? [...sides, 'ratio'] : sides, lines);
}

function factsOf({ date, machine, node, peer, loadBefore, seconds }: Circumstances): string[] {
  const load = `load ${loadBefore.toFixed(1)} when it began${loadBefore > quietLoad ? ': **the machine was not quiet, so measure again**' : ''}`;
  return [`- ${date}, ${machine}, Node.js ${node}`, `- ${peer}`, `- ${Math.round(seconds)} s, ${load}`];
}

function sidesOf(rows: readonly Row[]): readonly string[] {
  return [...new Set(rows.flatMap(({ figures }) => Object.keys(figures)))];
}

function table(columns: readonly string[], lines: readonly (readonly string[])[]): string {
  return [['', ...columns], ['---', ...columns.map(() => '--:')], ...lines]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

function figureText(row: Row | undefined, side: string, text: (spread: Spread) => string): string {
  const figure = row?.figures[side];
  return figure === undefined ? '' : `${text(figure)} ${row?.unit}`.trim();
}

function ratioText(row: Row | undefined): string {
  if (row?.ratio === undefined) return '';
  const [median, lowest, highest] = [row.ratio.median, row.ratio.lowest, row.ratio.highest].map((ratio) =>
    ratio.toFixed(2),
  );
  return lowest === highest ? `${median}` : `${median} (${lowest}–${highest})`;
}

function spreadText(spread: Spread): string {
  const { lowest, highest } = spread;
  return lowest === highest
    ? medianText(spread)
    : `${medianText(spread)} (${shown(lowest)}–${shown(highest)})`;
}

function medianText({ median }: Spread): string {
  return shown(median);
}

export function shown(figure: number): string {
  if (Math.abs(figure) >= 100) return Math.round(figure).toLocaleString('en');
  return String(Number(figure.toPrecision(3)));
}

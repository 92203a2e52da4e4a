import { DescribeTableCommand, type DynamoDBClient, paginateScan } from '@aws-sdk/client-dynamodb';
import { leaseIsOver, rowIsExpired } from '../../../lib/core/lease.ts';
import { type ClaimRow, letGoReason } from '../../../lib/core/words.ts';
import { itemToRow } from '../../../lib/store/row.ts';
import { questionsOf } from './step-questions.ts';
import type { Stuck, TableSize } from './told.ts';
import { withoutStepFlags } from './without-flags.ts';

/** Reading 4 kB takes half a unit where the newest state does not matter. */
const bytesOfUnit = 8_192;

/** @throws Error when the table may not be described */
export async function sizeOf(client: DynamoDBClient, TableName: string): Promise<TableSize> {
  const { Table } = await client.send(new DescribeTableCommand({ TableName }));
  return {
    claims: Table?.ItemCount ?? 0,
    readUnits: Math.max(1, Math.ceil((Table?.TableSizeBytes ?? 0) / bytesOfUnit)),
  };
}

/** More than anybody reads. */
const mostFound = 200;

/** Done work, and what is parked as it should be, are most of a table: they stay there. */
const filter = {
  FilterExpression:
    '#status = :leased OR (#status = :released AND (attribute_exists(#reason) OR attribute_exists(#steps))) OR (#status = :parked AND #parkSent = :no)',
  ExpressionAttributeNames: {
    '#status': 'status',
    '#reason': 'reason',
    '#steps': 'steps',
    '#parkSent': 'parkSent',
  },
  ExpressionAttributeValues: {
    ':leased': { S: 'leased' },
    ':released': { S: 'released' },
    ':parked': { S: 'parked' },
    ':no': { BOOL: false },
  },
};

/** Reads the whole claim table, for it has no index, and finds what does not get on by itself. */
export async function findStuck(
  client: DynamoDBClient,
  TableName: string,
  signal: AbortSignal,
): Promise<{ readonly claims: readonly Stuck[]; readonly isAll: boolean }> {
  const claims: Stuck[] = [];
  for await (const { Items = [] } of paginateScan({ client }, { TableName, ...filter })) {
    const nowMillis = Date.now();
    claims.push(
      ...Items.map((item) => stuckOf(itemToRow(item), nowMillis)).filter((one) => one !== undefined),
    );
    if (claims.length >= mostFound || signal.aborted)
      return { claims: claims.slice(0, mostFound), isAll: false };
  }
  return { claims, isAll: true };
}

/** What is over for less than this is taken up by the next delivery while somebody still reads about it. */
const patienceMillis = 60_000;

export function stuckOf(row: ClaimRow, nowMillis: number): Stuck | undefined {
  if (rowIsExpired(row.expiresAt, nowMillis)) return undefined;
  const [, scope = '', key = ''] = /^([^#~!]*)[#~!]+(.*)$/s.exec(row.claim) ?? [];
  const questions = questionsOf(row, nowMillis);
  const found = (text: string, sinceMillis: number | undefined, isHeld = false): Stuck => ({
    ...{ rowKey: row.claim, fence: row.fence, scope, key, text, sinceMillis, isHeld },
    error: withoutStepFlags(row.lastError),
    questions,
  });
  if (questions.some(({ isOptional }) => !isOptional) && row.status !== 'parked') {
    return found(
      'It cannot continue until you answer for a step.',
      row.settledAt ?? row.claimedAt,
      row.reason !== undefined,
    );
  }
  if (row.status === 'released' && row.reason !== undefined && row.reason !== letGoReason) {
    const text =
      'It failed for good and was not moved to the dead-letter queue. In a FIFO queue its group waits behind it.';
    return found(text, row.settledAt, true);
  }
  if (row.status === 'leased' && row.leaseEndsAt === undefined) {
    return found(
      'Its lease has no end, so no delivery can take it over. If a worker still handles it, the message runs twice once you release it.',
      row.claimedAt,
    );
  }
  if (row.status === 'leased' && leaseIsOver(row.leaseEndsAt, nowMillis - patienceMillis)) {
    const text =
      'Its worker crashed. The next delivery takes over; if the message has left the queue, send it again.';
    return found(text, row.leaseEndsAt);
  }
  if (row.status === 'parked' && row.parkSent === false && (row.parkedAt ?? 0) < nowMillis - patienceMillis) {
    return found(
      'The dead-letter queue has not accepted it yet. The next delivery tries again.',
      row.parkedAt,
    );
  }
  return undefined;
}

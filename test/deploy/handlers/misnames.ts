import type { SqsEvent } from '../../../lib/index.ts';
import { count } from './evidence.ts';

/** Names its failures under a key that AWS does not know. Nothing of the product is in it. */
export async function handler({ Records }: SqsEvent): Promise<object> {
  await count('misnamed');
  return { failures: Records.map(({ messageId }) => ({ itemIdentifier: messageId })) };
}

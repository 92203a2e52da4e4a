// The messages and the check of a user's own chaos run, as docs/local.md describes them.
import { GetItemCommand } from '@aws-sdk/client-dynamodb';
import type { Check } from '../../../cli/chaos/messages.ts';
import type { Shipment } from './shipments.ts';

export const body = (number: number): Shipment => ({ shipmentId: `shipment-${number}`, parcels: 1 });

export const check: Check = async (messages, { dynamo }) => {
  const { Item } = await dynamo.send(
    new GetItemCommand({ TableName: 'shelves', Key: { shelf: { S: 'out' } } }),
  );
  const out = Number(Item?.parcels?.N ?? 0);
  return out === messages.length ? [] : [`${messages.length} parcels were ordered and ${out} went out`];
};

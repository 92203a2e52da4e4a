import middy from '@middy/core';
import { escapeIdentifier } from 'pg';
import { idempotentConsumer } from '../../../lib/index.ts';
import { effect } from './effect.ts';

const orders = idempotentConsumer({ scope: 'orders' });

export const handler = middy()
  .use(orders)
  .handler(orders.eachMessage(async () => effect(escapeIdentifier('orders'))));

import type { Message } from '@aws-sdk/client-sqs';
import { rowKey } from '../../lib/message/key.ts';
import { type Parts, partNames } from './account-parts.ts';
import { named, type StackOutputs } from './cdk.ts';
import type { Order } from './handlers/capture.ts';
import type { Entry } from './handlers/in-order.ts';
import { eventually, type Item, Outside } from './outside.ts';
import { type Outputs, outputNames } from './stack.ts';

/** The deployed consumer, seen from outside. */
export class Deployment {
  readonly outputs: Outputs;
  readonly outside: Outside;
  private readonly allOutputs: StackOutputs;

  constructor(outputs: StackOutputs, endpoint: string | undefined) {
    this.allOutputs = outputs;
    this.outputs = named(outputNames, outputs);
    this.outside = new Outside(endpoint);
  }

  /** Only the stack of `test:aws` has them. */
  get parts(): Parts {
    return named(partNames, this.allOutputs);
  }

  /** Sends up to ten messages, and waits until the function has acknowledged each. A text is sent as it is. */
  deliver(...orders: (Order | string)[]): Promise<void> {
    return this.deliverTo(this.outputs.Queue, orders);
  }

  /** The same for one group of the FIFO queue. */
  deliverInOrder(...entries: Entry[]): Promise<void> {
    return this.deliverTo(this.parts.Fifo, entries);
  }

  private async deliverTo(queueUrl: string, bodies: readonly (object | string)[]): Promise<void> {
    const texts = bodies.map((body) => (typeof body === 'string' ? body : JSON.stringify(body)));
    for (const id of await this.outside.sendBatch(queueUrl, texts))
      await this.untilCounted(`acknowledged:${id}`);
  }

  /** Waits longer than a message stays invisible after a failed invocation. */
  async untilCounted(what: string): Promise<void> {
    await eventually(
      what,
      () => this.runs(what),
      (times) => times > 0,
      300,
    );
  }

  /** How often the handler ran for an order, or counted something else. */
  async runs(orderId: string): Promise<number> {
    const item = await this.outside.item(this.outputs.Runs, { orderId });
    return Number(item?.runs ?? 0);
  }

  capture(orderId: string): Promise<Item | undefined> {
    return this.outside.item(this.outputs.Captures, { orderId });
  }

  claim(orderId: string): Promise<Item | undefined> {
    return this.outside.item(this.outputs.Claims, { claim: rowKey('capture', orderId) });
  }

  /** What the handlers counted under a prefix, sorted. */
  async noted(prefix: string): Promise<string[]> {
    const items = await this.outside.items(this.outputs.Runs);
    return items
      .map(({ orderId }) => String(orderId))
      .filter((id) => id.startsWith(prefix))
      .map((id) => id.slice(prefix.length))
      .toSorted();
  }

  take(
    queue: 'DeadLetterQueue' | 'Receipts' | 'Pager',
    isEnough: (taken: Message[]) => boolean,
  ): Promise<Message[]> {
    return this.outside.take(this.outputs[queue], isEnough);
  }
}

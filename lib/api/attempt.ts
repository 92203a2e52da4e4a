import type { ConditionCheck, Delete, Put, Update } from '@aws-sdk/client-dynamodb';
import type { NativeAttributeValue } from '@aws-sdk/util-dynamodb';
import type { Jsonified, StepOptions } from './step.ts';

/** The attempt before this one. */
export interface PreviousAttempt {
  readonly claimedAt: Date;
  /** Absent when its end is unknown: it crashed, timed out, or still runs without a lease. */
  readonly endedAt?: Date;
  /** What it failed with, as text. */
  readonly error?: string;
}

/** One claimed run of a handler. */
export interface Attempt {
  /** Counts from 1, anew after a redrive. Under `claim: 'with-commit'` the receive count. */
  readonly number: number;
  readonly previousAttempt?: PreviousAttempt;
  /** Whether a failure of this attempt parks the message. */
  readonly isLast: boolean;
  /**
   * Aborted when the invocation's time runs out or the claim is lost. To stop half-way, throw: then the message is
   * tried again, or parked with `abandoned: 'park'`. A handler that returns has done its work, whatever its signal says,
   * unless one of its steps was refused or aborted.
   *
   * @example
   * ```ts
   * for (const reader of ['customer', 'accountant']) {
   *   attempt.signal.throwIfAborted();
   *   await mailer.send({ reader }, { idempotencyKey: attempt.effectKey(reader) });
   * }
   * ```
   */
  readonly signal: AbortSignal;
  /**
   * A key for one named effect of this message: the same on every attempt, after a redrive and in every
   * process; at most 64 characters of `[A-Za-z0-9_-]`.
   *
   * @param options.lifetimeSeconds how long the provider remembers keys. An attempt that comes later than that after
   * the first one throws `EffectKeyExpiredError` and parks, because the provider would do the effect again.
   * @throws FencedOutError once the attempt was aborted
   */
  effectKey(name: string, options?: { readonly lifetimeSeconds?: number }): string;
  /**
   * Runs `work` and records its result in the claim, with one write. A later attempt gets the result without running
   * `work`. The result goes through JSON, also the first time. Steps may run side by side.
   *
   * A message has at most 100 steps, with 64 KiB of results together. A result that cannot be stored parks the message,
   * and its work is not repeated. If a step is refused or its end is unknown, the message is not done, even if you catch
   * the error.
   *
   * @param name the same in every attempt: 1 to 128 characters. It appears in logs and spans.
   * @throws what `work` throws; the next attempt runs it again
   * @throws StepUnknownError when work with `atMostOnce` may have been done. It is reconciled, or the message is parked.
   * @throws TypeError for a name that is used twice, and for a step, `transaction` or `followUps` inside a step
   * @throws ConfigurationError for wrong options, and under `claim: 'with-commit'`
   * @throws FencedOutError once the attempt was aborted
   * @example
   * ```ts
   * const charge = await attempt.step('capture', () => gateway.capture(order, { idempotencyKey: attempt.effectKey('capture') }));
   * await attempt.step('mail', () => mailer.send({ charge: charge.id }));
   * ```
   */
  step<Result>(
    name: string,
    work: () => Result,
    options?: StepOptions<NoInfer<Awaited<Result>>>,
  ): Promise<Jsonified<Awaited<Result>>>;
  /** Writes that commit together with the outcome, or not at all. */
  readonly transaction: AttemptTransaction;
  /** Messages recorded with the outcome and sent after it. */
  readonly followUps: AttemptFollowUps;
}

/** What an attempt runs. */
export type UserCode = (attempt: Attempt) => unknown;

/**
 * Writes that commit together with the message's outcome, or not at all. The inputs are those of a
 * `TransactWriteCommand` of `@aws-sdk/lib-dynamodb`, with `removeUndefinedValues`, and are copied by the line that
 * adds them.
 *
 * A line throws where silence would lose work: for the 100th write, a write to the claim table, a second write to one
 * item, and a property that does not exist. What DynamoDB refuses for good parks the message with DynamoDB's reason.
 */
export interface AttemptTransaction {
  /** @example `attempt.transaction.put({ TableName: 'captures', Item: { orderId: 'A-17', amount: 1200 } });` */
  put(input: PutInput): void;
  /**
   * @example
   * ```ts
   * attempt.transaction.update({
   *   TableName: 'stock',
   *   Key: { sku: 'cup' },
   *   UpdateExpression: 'SET held = held - :n',
   *   ConditionExpression: 'held >= :n',
   *   ExpressionAttributeValues: { ':n': 1 },
   * });
   * ```
   */
  update(input: UpdateInput): void;
  /** @example `attempt.transaction.delete({ TableName: 'carts', Key: { cartId: 'c-9' } });` */
  delete(input: DeleteInput): void;
  /**
   * A condition on an item that is not written.
   * @example
   * ```ts
   * attempt.transaction.check({
   *   TableName: 'accounts',
   *   Key: { accountId: 'a-1' },
   *   ConditionExpression: 'attribute_exists(accountId)',
   * });
   * ```
   */
  check(input: CheckInput): void;
  /**
   * Moves a state on, if the step is allowed from where it stands. A step that can never apply any more makes
   * the outcome `rejected`: nothing of the transaction is applied, the message is acknowledged. With a machine,
   * one that comes before its predecessor is returned to the queue. A state the machine does not know fails
   * the attempt.
   *
   * @example
   * ```ts
   * const payment = stateMachine({ authorised: ['captured', 'voided'], captured: ['refunded'] });
   * attempt.transaction.transition({
   *   TableName: 'payments',
   *   Key: { paymentId: 'p-1' },
   *   attribute: 'state',
   *   machine: payment,
   *   to: 'captured',
   *   set: { capturedAt: '2026-11-30' },
   * });
   * ```
   */
  transition<State extends string>(input: MachineTransition<State>): void;
  transition(input: PlainTransition): void;
}

/** The states of a thing and the steps allowed between them. Frozen; made by `stateMachine`. */
export interface StateMachine<State extends string = string> {
  /** Every state, in the order they were named. */
  readonly states: readonly State[];
  /** Whether some state can be reached again after it was left. */
  readonly hasCycle: boolean;
  /** Whether a text names a state of this machine. */
  has(text: string): text is State;
  /** The states one step before `state`. None means that it is an initial one: it comes from absence. */
  predecessors(state: State): readonly State[];
  /** Whether one step or more lead from `from` to `to`. */
  reachable(from: State, to: State): boolean;
}

interface TransitionTarget extends Pick<UpdateInput, 'TableName' | 'Key'> {
  /** The attribute that holds the state, a string. */
  readonly attribute: string;
  /** Further attributes set together with the state, which is always `to`. */
  readonly set?: UpdateInput['ExpressionAttributeValues'];
}

/** A step of a state machine. */
export interface MachineTransition<State extends string> extends TransitionTarget {
  readonly machine: StateMachine<State>;
  /**
   * The one state it may come from; `null` creates: the item, or its state, must be absent.
   * @default every state one step before `to`; for an initial state, absence
   */
  readonly from?: NoInfer<State> | null | undefined;
  readonly to: NoInfer<State>;
  /**
   * What becomes of an event whose predecessor has not arrived yet. `return`: back to the queue, and parked at
   * the limit. `reject`: recorded as a no-op. A machine with a cycle must say it, because there an event that
   * comes too late can look like one that comes early.
   * @default 'return'
   */
  readonly early?: 'return' | 'reject' | undefined;
}

/** A step without a machine: from one state, or from absence, to another. Anything else is rejected. */
export interface PlainTransition extends TransitionTarget {
  readonly machine?: undefined;
  /** `null` creates: the item, or its state, must be absent. */
  readonly from: string | null;
  readonly to: string;
}

/**
 * Messages that are recorded with the outcome and sent after it, at least once. Each carries a key of its own,
 * which the next `idempotentConsumer` uses by default, so a message sent twice is handled once.
 */
export interface AttemptFollowUps {
  /**
   * Adds a follow-up; the order of the calls is the order of the sends to one queue.
   * Lambda stops a chain of follow-ups that returns to the same function after about 16 invocations.
   *
   * @throws TypeError for what SQS would refuse, and when all of them together need more than 128 KiB in the
   * claim's row. Past a limit the message is parked at once, with the reason `limit-exceeded`.
   * @example
   * ```ts
   * attempt.followUps.send({ queueUrl: receipts, body: { orderId: 'A-17' } });
   * ```
   */
  send(followUp: FollowUp): void;
}

/** A message to be sent after the outcome is recorded. */
export interface FollowUp {
  /** As in the SDK, `undefined` fits the type, for `process.env`, and is refused when it is sent. */
  readonly queueUrl: string | undefined;
  /** A string is sent as it is, anything else as JSON. */
  readonly body: unknown;
  /** Message attributes, at most 9: the tenth is ours. */
  readonly attributes?: Readonly<Record<string, FollowUpAttribute>> | undefined;
  /** The FIFO queue's message group, which it must have; elsewhere the tenant of a fair queue. */
  readonly groupId?: string | undefined;
  /** Whole seconds from 0 to 900 until the message can be received; a FIFO queue delays all alike. @default the queue's */
  readonly delaySeconds?: number | undefined;
}

/**
 * The value of a message attribute: a string, a number or binary as it is, or in the SDK's own shape for a type
 * of one's own, such as `{ DataType: 'Number.cents', StringValue: '1200' }`.
 */
export type FollowUpAttribute =
  | string
  | number
  | Uint8Array
  | {
      readonly DataType: string;
      readonly StringValue?: string | undefined;
      readonly BinaryValue?: Uint8Array | undefined;
    };

type NativeValues = Record<string, NativeAttributeValue>;

/** A write as `@aws-sdk/lib-dynamodb` takes it: DynamoDB's own, with JavaScript's values. */
type Native<Write, Values extends keyof Write> = Omit<Write, Values | 'ExpressionAttributeValues'> &
  Record<Values, NativeValues | undefined> & { ExpressionAttributeValues?: NativeValues | undefined } & Guard;

interface Guard {
  /**
   * `'reject'`: if this write's `ConditionExpression` is false, the message is done, with the outcome `rejected`. Nothing
   * of the transaction is written, and no follow-up is sent. Steps have already run by then. Use it to ignore an event that
   * is older than the item.
   *
   * @default the attempt fails with `TransactionRejectedError`, and the message is tried again
   * @throws TypeError for another value, and for a write without a condition
   * @example
   * ```ts
   * attempt.transaction.put({
   *   TableName: 'subscriptions',
   *   Item: { id: 's-1', status: 'active', version: 7 },
   *   ConditionExpression: 'attribute_not_exists(version) OR version < :version',
   *   ExpressionAttributeValues: { ':version': 7 },
   *   ifFalse: 'reject',
   * });
   * ```
   */
  ifFalse?: 'reject' | undefined;
}

export type PutInput = Native<Put, 'Item'>;
export type UpdateInput = Native<Update, 'Key'>;
export type DeleteInput = Native<Delete, 'Key'>;
export type CheckInput = Native<ConditionCheck, 'Key'>;

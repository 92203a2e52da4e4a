import type { ConsumerOptions } from '../../api/options.ts';
import { aFunction, checked, checkOptions, flag } from '../../core/checks.ts';
import { ConfigurationError, warnOnce } from '../../core/errors.ts';
import { deployed } from '../../invocation/engine-settings.ts';
import { type Gate, processGate } from '../../invocation/gate.ts';
import type { SqsEvent } from '../../message/record.ts';
import { dynamoClaims } from '../../store/dynamo.ts';
import { createConsumer } from '../event.ts';
import { consumerChecks, consumerSettings } from '../settings.ts';
import { callHandler, type ExistingHandler } from './call-handler.ts';
import { wrappedScopes } from './delete-finished.ts';
import { consumeWrapped, type Wrapped } from './wrapped-event.ts';

/** Options of {@link wrapHandler}: those of every consumer, and `perRecord`. */
export type WrapHandlerOptions<Body = unknown> = ConsumerOptions<Body> & {
  /**
   * Calls the handler with one record at a time, so that a throw repeats no other record. `concurrency` then defaults
   * to 1. Raise it if the handler works on its records side by side today.
   * @default false
   */
  readonly perRecord?: boolean;
};

/**
 * Makes an existing SQS handler idempotent. The handler gets the records that are not done yet, and the context. It may
 * throw, return `batchItemFailures` or the results of `Promise.allSettled`, or use a callback.
 *
 * The result has the handler's type, and answers an SQS event with `{ batchItemFailures }`. Where the invocation must
 * fail because the handler threw, it rejects with that same error. Other events go straight to the handler. So does
 * every call with `SQS_ONCE_DISABLED=true`, which is for unit tests.
 *
 * Wrap all that your function does with a record. Without `partialResponses`, finished messages may be deleted before
 * the invocation fails, and code after the wrapped handler would never see them.
 *
 * @throws ConfigurationError at once, for options that are unknown or impossible. A missing table, and
 * `SQS_ONCE_DISABLED` on Lambda, fail each invocation instead.
 * @example
 * ```ts
 * import type { SQSHandler } from 'aws-lambda';
 *
 * const sendMails: SQSHandler = async ({ Records }) => {
 *   for (const { body } of Records) await mailer.send(body);
 * };
 *
 * export const handler = wrapHandler({ scope: 'mails', perRecord: true }, sendMails);
 * ```
 */
export function wrapHandler<
  Handler extends ExistingHandler = (event: SqsEvent, context?: unknown) => unknown,
  Body = unknown,
>(options: WrapHandlerOptions<Body>, handler: Handler): Handler {
  return wrapHandlerIn(processGate, options, handler);
}

/** The same with another gate, as if in another process. */
export function wrapHandlerIn<Handler extends ExistingHandler, Body>(
  gate: Gate,
  options: WrapHandlerOptions<Body>,
  handler: Handler,
): Handler {
  const prepare = checkNowPrepareLater(options, gate);
  checked('the handler of wrapHandler', handler, aFunction);
  wrappedScopes.add(options.scope);
  let wrapped: Wrapped | undefined;

  async function protect(event: unknown, context: unknown, third: unknown): Promise<unknown> {
    if (deployed(process.env, 'SQS_ONCE_DISABLED', flag)) {
      throw new ConfigurationError(
        'SQS_ONCE_DISABLED is true on Lambda (AWS_LAMBDA_FUNCTION_NAME is set), where duplicates would run; set it only in unit tests',
      );
    }
    if (!isSqsEvent(event)) {
      warnOnce(
        'other-event',
        'wrapHandler got an event without SQS records, and passed it to the handler unprotected. This is logged once.',
      );
      return callHandler(handler, event, context, third);
    }
    wrapped ??= prepare();
    // Calls that overlap cannot share `context.done`.
    const overlaps = wrapped.perRecord && wrapped.consumer.settings.concurrency > 1;
    return consumeWrapped(wrapped, event, context, (part) =>
      callHandler(handler, part, overlaps ? copyOf(context) : context, third),
    );
  }

  // With three named parameters, Node.js 24 and Sentry would take it for a callback handler.
  const lambda: ExistingHandler = (...given) => (isDisabled() ? handler(...given) : protect(...given));
  return lambda as Handler;
}

/** Checks what the code gives. The environment is read at the first event, so a test can import the module without it. */
function checkNowPrepareLater<Body>(given: WrapHandlerOptions<Body>, gate: Gate): () => Wrapped {
  checkOptions('wrapHandler', given, { ...consumerChecks, perRecord: flag });
  const { perRecord = false, ...rest } = given;
  const options = perRecord ? { ...rest, concurrency: rest.concurrency ?? 1 } : rest;
  const settingsIn = (environment: NodeJS.ProcessEnv, claims = options.claims) => {
    const settings = consumerSettings<Body>(
      { ...options, ...(claims && { claims }) },
      environment,
      'wrapHandler',
    );
    if (settings.claim === 'first' || perRecord) return settings;
    throw new ConfigurationError("claim is 'with-commit'; give perRecord: true, or leave claim out");
  };
  settingsIn({}, dynamoClaims({ tableName: 'never-called' }));
  return () => {
    if (options.claims === undefined && !process.env.SQS_ONCE_TABLE) {
      throw new ConfigurationError(
        "SQS_ONCE_TABLE is not set; set it to the claim table's name, or give the option claims. In unit tests, set SQS_ONCE_DISABLED=true, or give claims: memoryClaims()",
      );
    }
    const settings = settingsIn(process.env);
    const consumer = createConsumer({ ...settings, partialResponses: true }, gate);
    return { consumer, perRecord, partialResponses: settings.partialResponses };
  };
}

function isDisabled(): boolean {
  return process.env.SQS_ONCE_DISABLED === 'true' && process.env.AWS_LAMBDA_FUNCTION_NAME === undefined;
}

/** A function may have other triggers too, such as a schedule. SNS writes `EventSource` with a capital. */
function isSqsEvent(event: unknown): event is SqsEvent {
  const records: unknown = Object(event).Records;
  if (!Array.isArray(records)) return false;
  return (
    records.length === 0 ||
    records.some((record) => (record?.eventSource ?? record?.EventSource ?? 'aws:sqs') === 'aws:sqs')
  );
}

function copyOf(context: unknown): unknown {
  return typeof context === 'object' && context !== null
    ? Object.assign(Object.create(context), context)
    : context;
}

import { ConfigurationError } from '../core/errors.ts';
import { isNamed } from '../foreign-errors/thrown.ts';

/** What to change when Powertools' parser middleware has taken the place of the records. */
export const envelopeAdvice =
  "remove Powertools' parser with SqsEnvelope, and give the schema of the body to idempotentConsumer({ schema }), which checks each message by itself";

/**
 * Replaces the error of Powertools' `SqsEnvelope` with one that says what to change. Before our middleware the envelope
 * fails the batch for one bad body. After it, under `eachMessage`, it finds no records. Its error may quote a body.
 */
export function explainEnvelopeError(error: unknown): unknown {
  if (!isNamed(error, 'ParseError') || !/^Failed to parse SQS /.test((error as Error).message)) return error;
  return new ConfigurationError(`a middleware could not parse the event; ${envelopeAdvice}`);
}

import { ConfigurationError, StoreUnavailableError } from '../core/errors.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import { tableNameOf, type Writes, writeOf } from './port.ts';

// Turns the error of a DynamoDB call into one that names the table, the cause and the fix.

/** The claim table, and the user's writes if the call was a transaction. */
export interface CallTarget {
  readonly tableName: string;
  readonly writes: Writes;
}

/** Lambda froze the process between signing a request and sending it. Older SDKs do not retry this. */
export function isStaleSignature(error: unknown): boolean {
  return /Signature (expired|not yet current)/i.test(Object(error).message);
}

/** DynamoDB reports a fault of a table's encryption key as a validation error or as a denial. */
export function isKmsFault(error: unknown): boolean {
  const { name, message } = Object(error);
  const namesKms = /(^|\s)KMS[\s:]|\bkms:[A-Za-z]|\.kms\.|\bAWSKMS\b|\bKMS\w+Exception/.test(message);
  return namesKms && /^(Validation|AccessDenied)/.test(name);
}

/** What somebody has to do before such a call can work; undefined where it may work the next time. */
export function repairOf(error: unknown): string | undefined {
  const { name, message } = Object(error);
  if (isStaleSignature(error)) return undefined;
  if (isKmsFault(error)) {
    return 'its KMS key cannot be used; check that the key is enabled and that the role has kms:Decrypt on it';
  }
  switch (name) {
    case 'AccessDeniedException': {
      const denied = /perform: (dynamodb:\w+)/.exec(message)?.[1];
      if (denied !== undefined) return `grant the role ${denied} on it`;
      return 'grant the role PutItem, UpdateItem, GetItem and ConditionCheckItem on it (with batching PartiQLInsert and PartiQLUpdate too)';
    }
    case 'ResourceNotFoundException':
      return 'create it, or name the right one in dynamoClaims({ tableName }) or SQS_ONCE_TABLE';
    case 'ValidationException':
      return 'its partition key must be "claim" of type S, without a sort key';
    default: {
      const isUnsigned = /UnrecognizedClient|Signature|AuthenticationToken|CredentialsProvider/.test(name);
      return isUnsigned || message === 'Region is missing'
        ? 'give the client a region and credentials'
        : undefined;
    }
  }
}

/** The error for a call that failed: a `ConfigurationError` if no retry can help, else a `StoreUnavailableError`. */
export function failureOf(cause: unknown, target: CallTarget): Error {
  if (isNamed(cause, 'StoreUnavailableError') || isNamed(cause, 'ConfigurationError')) return cause as Error;
  const { name = typeof cause, code, $metadata } = Object(cause);
  const claimTable = `the claim table "${target.tableName}"`;
  const repair = repairOf(cause);
  if (repair !== undefined) {
    return new ConfigurationError(`${claimTable} refused a call with ${name}: ${repair}`, { cause });
  }
  if (isStaleSignature(cause)) {
    const text = `DynamoDB refused the time of the request's signature (${name}); if this lasts, check the machine's clock`;
    return new StoreUnavailableError(text, { cause });
  }
  // What the system says, such as `ECONNREFUSED`: the error's own name is `Error` then.
  const why = /^[A-Z][A-Z0-9_]+$/.test(code) ? code : name;
  const text =
    target.writes.length === 0
      ? `${claimTable} ${failureText(why, $metadata?.httpStatusCode)}`
      : `${transactionName(target.writes)} failed (${why})`;
  return new StoreUnavailableError(busyTablesOf(cause, target) ?? text, { cause });
}

function failureText(why: string, status = 0): string {
  if (status < 500) return `did not answer (${why})`;
  // DynamoDB's own errors are JSON. moto sends an error page for a batched INSERT.
  const advice =
    why === 'SyntaxError' ? '; on an emulator such as moto, set dynamoClaims({ batching: false })' : '';
  return `answered with status ${status} (${why})${advice}`;
}

/** The error for a call whose time is up. `cause` is the last answer that was retried, if there was one. */
export function timeoutOf(cause: unknown, target: CallTarget, millis: number): Error {
  const what =
    target.writes.length === 0
      ? 'the claim table did not answer'
      : `${transactionName(target.writes)} got no answer`;
  const text = busyTablesOf(cause, target) ?? `${what} within ${Math.round(millis)} ms`;
  return new StoreUnavailableError(text, { cause });
}

/** A transaction as errors name it: by the user's tables. */
export function transactionName(writes: Writes): string {
  const tables = new Set(writes.map((write) => writeOf(write).TableName));
  return `the transaction on "${[...tables].join('", "')}"`;
}

interface BusyAnswer {
  /** One for each write of a transaction. The first is the claim's. */
  readonly CancellationReasons?: readonly { readonly Code?: string }[];
  readonly ThrottlingReasons?: readonly { readonly resource?: string; readonly reason?: string }[];
  /** As `ThrottlingException` spells it. */
  readonly throttlingReasons?: BusyAnswer['ThrottlingReasons'];
}

/** Which tables are throttled or contended, where DynamoDB says so. */
function busyTablesOf(error: unknown, { tableName, writes }: CallTarget): string | undefined {
  const answer: BusyAnswer = Object(error);
  const tables = [tableName, ...writes.map((write) => writeOf(write).TableName)];
  const cancelled = answer.CancellationReasons?.map(({ Code }, place) => ({
    resource: tables[place],
    reason: Code,
  }));
  const reasons = cancelled ?? answer.ThrottlingReasons ?? answer.throttlingReasons ?? [];
  const findings = reasons.flatMap(({ resource, reason = 'None' }) => {
    if (resource === undefined || reason === 'None') return [];
    const table = tableNameOf(resource);
    const whose = table === tableNameOf(tableName) ? 'the claim table' : 'your table';
    const state = /Conflict/.test(reason) ? 'has another write to the same item in progress' : 'is throttled';
    return `${whose} "${table}" ${state} (${reason})`;
  });
  return findings.length === 0 ? undefined : [...new Set(findings)].join('; ');
}

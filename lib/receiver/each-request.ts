import type { Attempt } from '../api/attempt.ts';
import { type Claiming, claimWork } from '../claim/claim.ts';
import { ConfigurationError } from '../core/errors.ts';
import { handled } from '../core/handled.ts';
import { defaultLeaseMillis, millisUntilFree } from '../core/lease.ts';
import { stepUnknownError, unfinishedSteps } from '../core/steps.ts';
import type { ClaimRow } from '../core/words.ts';
import { isNamed, toError, wantedBackAfterSeconds } from '../foreign-errors/thrown.ts';
import { type OpenAttempt, openAttempt } from '../handle/open-attempt.ts';
import { leaveBehind, runClaimed } from '../handle/run.ts';
import { attemptOf, type Claimed, type Work } from '../invocation/delivery.ts';
import { openEngineInvocation, tell } from '../invocation/invocation.ts';
import type { OnceEvent, OnceEventType } from '../observe/events.ts';
import { explainFailure, millisUntilReconcile } from '../settle/after-steps.ts';
import { recordOutcome, releaseClaim, tendSettled, type Unsettled } from '../settle/record.ts';
import { roomForResult } from '../settle/result.ts';
import { arriveRequest, type RequestWork } from './arrive.ts';
import type { AcceptedHandler, ReceiverSettings } from './options.ts';
import type { Incoming } from './request.ts';
import { type PlainResponse, problem, type Reply, recordText, replayOf, replyOf } from './response.ts';

/** User code, whatever face it has, with its answer read to the end: a body that streams is part of the work. */
export type RunRequest<Body> = (...given: Parameters<AcceptedHandler<Body>>) => Promise<Reply>;

/** Runs a handler and reads what it answered. */
export async function replyBy(handler: () => unknown): Promise<Reply> {
  const outcome = await handled(handler);
  if (outcome.status === 'threw') throw outcome.error;
  return replyOf(outcome.value);
}

/**
 * One request's whole path, the twin of a message's in `each-message.ts`. Every face of a receiver comes here with a
 * whole request, and makes its own kind of answer of the whole response.
 *
 *   arrive ─▶ claim ─▶ handle ─▶ settle ─▶ the handler's answer
 *      │        │         └─ throws, or an answer not to be recorded ─▶ released; the retry runs
 *      │        ├─ in flight ─▶ 409, come back when the lease is over
 *      │        ├─ duplicate ─▶ the recorded answer once more
 *      │        └─ key reused ─▶ 422
 *      └─ no key, no caller, no readable body ─▶ 4xx, nothing claimed
 *
 * Attempts are counted and never used up: the sender decides how often it comes back. A lapsed claim is taken over
 * beside whatever else the process serves.
 */
export async function eachRequest<Body>(
  settings: ReceiverSettings<Body>,
  incoming: Incoming,
  run: RunRequest<Body>,
): Promise<PlainResponse> {
  const invocation = openEngineInvocation(settings, incoming.context);
  void incoming.expiry?.then(invocation.expire);
  try {
    const arrived = await arriveRequest(incoming, settings, invocation);
    if ('statusCode' in arrived) return arrived;
    const { received, work } = arrived;
    const handler = (attempt: Attempt) => run(received(), attempt);
    if (work === undefined) {
      const controller = new AbortController();
      const close = invocation.whenToStop(() => controller.abort());
      return (await handler(unguardedAttempt(settings.scope, controller.signal)).finally(close)).response;
    }
    const guarded = { ...work, handler, isRecorded: settings.isRecorded };
    return await guardRequest(guarded).finally(() => tell(work, 'answering'));
  } finally {
    invocation.close();
  }
}

/** What runs without a claim has no outcome that its writes could be recorded with. */
function unguardedAttempt(scope: string, signal: AbortSignal): Attempt {
  const refuse = () => {
    throw new ConfigurationError(
      "the request is not guarded, so nothing can be collected for its outcome; add its method to methods and require its key, or write without the attempt's help",
      { scope },
    );
  };
  return Object.freeze({
    number: 1,
    isLast: false,
    signal,
    effectKey: refuse,
    step: async () => refuse(),
    transaction: { put: refuse, update: refuse, delete: refuse, check: refuse, transition: refuse },
    followUps: { send: refuse },
  });
}

interface GuardedRequest extends RequestWork {
  readonly handler: (attempt: Attempt) => Promise<Reply>;
  readonly isRecorded: (status: number) => boolean;
}

/** No claim, no handler: without the table the sender comes back; what can never work is thrown. */
async function guardRequest(work: GuardedRequest): Promise<PlainResponse> {
  if (!work.invocation.deadline.hasRoom()) {
    tell(work, 'unstarted');
    return problem('unavailable');
  }
  const claiming = await claimRequest(work).catch(toError);
  if (claiming instanceof Error) {
    tell(work, 'store-unavailable', { error: claiming });
    if (isNamed(claiming, 'StoreUnavailableError')) return problem('unavailable');
    throw claiming;
  }
  const { verdict, ...lease } = claiming;
  switch (verdict.status) {
    case 'claimed':
      return runRequest({ ...work, ...lease, claim: verdict.claim });
    case 'duplicate':
      return replay(work, verdict.row);
    case 'in-flight':
      tell(work, 'in-flight');
      return inFlight(work, verdict.row);
    case 'key-reused':
      tell(work, 'key-reused');
      return problem('key-reused');
    case 'step-unknown':
      tell(work, 'failed', { reason: 'step-unknown', error: stepUnknownError(unfinishedSteps(verdict.row)) });
      return problem('step-unknown');
    default:
      // Nothing of a receiver is parked, used up or too old, and a lapsed claim is taken over.
      throw new TypeError(`a request cannot be ${verdict.status}`);
  }
}

function claimRequest(work: RequestWork): Promise<Claiming> {
  const { messageId, fingerprint, otherFingerprints, invocation } = work;
  const { ambient } = invocation.settings.store;
  return claimWork(work, () => ({
    purpose: 'run-alone',
    nowMillis: ambient.wallMillis(),
    owner: ambient.randomId(),
    messageId,
    isRequest: true,
    fingerprint,
    otherFingerprints,
    mark: undefined,
    maxAttempts: Number.POSITIVE_INFINITY,
    abandoned: 'run',
    outlivedItsRow: false,
  }));
}

/** Not done, so never answered as done: the sender asks again when the lease is over. */
function inFlight({ invocation }: Work, { leaseEndsAt }: ClaimRow): PlainResponse {
  const nowMillis = invocation.settings.store.ambient.wallMillis();
  const afterMillis =
    leaseEndsAt === undefined ? defaultLeaseMillis : millisUntilFree(leaseEndsAt, nowMillis);
  return problem('in-flight', { afterMillis });
}

/** A retry of what is done: what the first left to do is done, then it gets the answer the first got. */
async function replay(work: Work, row: ClaimRow): Promise<PlainResponse> {
  if ((await tendSettled(work, row)) !== undefined) return problem('follow-ups-unsent');
  tell(work, 'duplicate', { fence: row.fence });
  return replayOf(row.result);
}

function runRequest(claimed: Claimed<GuardedRequest>): Promise<PlainResponse> {
  const { claim, invocation, handler, isRecorded } = claimed;
  const { scope, store } = invocation.settings;
  const { attempts: number, effects, firstClaimedAt } = claim.row;
  const bornAtMillis = effects ?? firstClaimedAt;
  const parentId = store.ambient.randomId();
  const attempt = openAttempt(
    { ...claim, claimed, scope, parentId, number, effects, bornAtMillis, claimTable: store.tableName },
    store.ambient,
  );
  // The work is done whether or not its answer can be sent, so what cannot be sent is recorded all the same.
  const isKept = ({ isUsable, response }: Reply) => !isUsable || isRecorded(response.statusCode);
  return runClaimed(claimed, attempt, handler, async (run) => {
    switch (run.status) {
      case 'returned': {
        const reply = run.value as Reply;
        if (isKept(reply)) return settle(claimed, attempt, reply);
        const { statusCode } = reply.response;
        const why = { counts: true, error: `answered ${statusCode}` };
        await giveBack(claimed, why, 'failed', { reason: `status ${statusCode}` });
        return reply.response;
      }
      case 'threw':
        return fail(claimed, attempt, run.error);
      case 'no-room':
        await giveBack(claimed, undefined, 'unstarted');
        return problem('unavailable');
      case 'unsure':
        await giveBack(claimed, undefined, 'store-unavailable', { error: run.error });
        return problem('unavailable');
      case 'lost':
        return fencedOut(claimed);
      case 'outlived': {
        // A late answer counts when it is one to be kept. Any other may be a middleware's, and an existing handler runs on.
        const error = leaveBehind(claimed, attempt, run.running, async (late) => {
          if (isKept(late as Reply)) await settle(claimed, attempt, late as Reply);
        });
        tell(claimed, 'failed', { ...attemptOf(claim), error });
        return inFlight(claimed, claim.row);
      }
      default:
        return run satisfies never;
    }
  });
}

/** Records what a request's handler answered. */
async function settle(claimed: Claimed, attempt: OpenAttempt, { response }: Reply): Promise<PlainResponse> {
  const text = recordText(response, roomForResult(attempt));
  const recorded = await recordOutcome(claimed, attempt, text, text);
  if (recorded.status === 'fenced-out') return fencedOut(claimed);
  if (recorded.status === 'impossible') return fail(claimed, attempt, recorded.cause);
  if ('error' in recorded) return fail(claimed, attempt, recorded.error);
  const isOwing = recorded.status === 'completed' && recorded.unsent !== undefined;
  return isOwing ? problem('follow-ups-unsent') : response;
}

/**
 * The handler threw, or what it collected could not be committed: given back, and thrown on. Unless a commit whose
 * reply was lost had landed after all: then this is the work's retry.
 */
async function fail(claimed: Claimed, attempt: OpenAttempt, cause: unknown): Promise<PlainResponse> {
  const { kind, error: thrown } = explainFailure(attempt, cause);
  const later = wantedBackAfterSeconds(thrown);
  const type = later === undefined ? 'failed' : 'deferred';
  const why = { counts: later === undefined && kind !== 'no-table', error: thrown };
  const settled = await giveBack(claimed, why, type, { error: toError(thrown) });
  if (settled !== undefined) return replay(claimed, settled);
  if (later !== undefined || kind === 'to-reconcile') {
    const afterMillis = Math.max((later ?? 0) * 1_000, millisUntilReconcile(claimed, attempt));
    return problem('unavailable', { afterMillis });
  }
  if (kind === 'no-time' || isNamed(thrown, 'StoreUnavailableError')) return problem('unavailable');
  if (isNamed(thrown, 'StepUnknownError')) return problem('step-unknown');
  if (isNamed(thrown, 'InboxKeyReusedError')) return problem('key-reused');
  // Not 500: a retry would reach the same limit. Other libraries have errors of this name, but not TypeErrors.
  if (thrown instanceof TypeError && isNamed(thrown, 'LimitExceededError'))
    return problem('limit-exceeded', { detail: thrown.message });
  throw thrown;
}

/** Gives the claim back and tells of it, or of its loss. The answer is the row, where the work is done after all. */
async function giveBack(
  claimed: Claimed,
  end: Unsettled | undefined,
  type: OnceEventType,
  more?: Partial<OnceEvent>,
): Promise<ClaimRow | undefined> {
  const released = await releaseClaim(claimed, end);
  if (released.status === 'settled') return released.row;
  if (released.status === 'fenced-out') fencedOut(claimed);
  else tell(claimed, type, { ...attemptOf(claimed.claim), ...more });
  return undefined;
}

/** Another attempt has the claim and will have an answer. This one writes nothing and answers nothing. */
function fencedOut(claimed: Claimed): PlainResponse {
  tell(claimed, 'fenced-out', attemptOf(claimed.claim));
  return problem('in-flight', { afterMillis: 0 });
}

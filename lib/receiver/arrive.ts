import { isNamed, toError, wantedBackAfterSeconds } from '../foreign-errors/thrown.ts';
import type { EngineInvocation, Work } from '../invocation/delivery.ts';
import { callReader, parseBody } from '../message/body.ts';
import { type Fingerprinted, givenFingerprint } from '../message/fingerprint.ts';
import { callerScope, checkedKey, rowKey } from '../message/key.ts';
import { identifyCaller } from './caller.ts';
import { contentTypeOf, toUtf8 } from './charset.ts';
import { decompress } from './decompress.ts';
import { addDeprecatedMembers } from './deprecated-members.ts';
import { type Content, formerFingerprints, requestFingerprint } from './fingerprint.ts';
import { headerKey } from './header-key.ts';
import type { AskedRequest, KeyedRequest, ReceiverSettings } from './options.ts';
import type { Incoming, PlainRequest } from './request.ts';
import { type PlainResponse, problem } from './response.ts';

export type RequestWork = Work & Fingerprinted;

/** Reads what a request is about, or answers it: then nothing is claimed and nothing runs. */
export async function arriveRequest<Body>(
  { request, original, requestId }: Incoming,
  settings: ReceiverSettings<Body>,
  invocation: EngineInvocation,
) {
  const { options, scope, store, methods, requireKey } = settings;
  const { method, url, headers, body: bytes } = request;
  // A body can be read once, so each function of the user's is given a request of its own.
  const asked = (): AskedRequest => ({
    request: new Request(url, { method, headers, body: bytes }),
    original,
  });
  /** The request as the handler gets it; without work it is not guarded. */
  const arrived = (body: Body, key?: string, work?: RequestWork) => ({
    received: () => addDeprecatedMembers({ ...asked(), body, key }, request),
    work,
  });

  // Asked for every method: an API that routes them all would let a stranger DELETE what it may not POST.
  const caller = await identifyCaller(options.caller, asked);
  if (caller === undefined) return problem('caller-unknown');
  if (!methods.has(method)) return arrived(undefined as Body);

  const read = await readBody(request, settings).catch(refuseBody);
  if ('statusCode' in read) return read;
  const { body, content } = read;
  const keyed = () => ({ ...asked(), body });
  let key: string | undefined;
  try {
    const given = options.key === undefined ? headerKey(headers) : options.key(keyed());
    key = given === undefined || given === null ? undefined : checkedKey(given);
  } catch (thrown) {
    // What the user's function says may quote the body; our own words never do.
    const detail = isNamed(thrown, 'NoKeyError') ? toError(thrown).message : 'the key function threw';
    return problem('key-malformed', { detail });
  }
  if (key === undefined) {
    const where =
      options.key === undefined ? 'send it in the header Idempotency-Key' : 'the request names none';
    return requireKey ? problem('key-missing', { detail: where }) : arrived(body);
  }
  const fingerprints = await takeFingerprints(request, content, keyed, settings).catch(refuseBody);
  if ('statusCode' in fingerprints) return fingerprints;
  return arrived(body, key, {
    invocation,
    rowKey: rowKey(callerScope(scope, caller), key),
    messageId: requestId ?? store.ambient.randomId(),
    fifoGroup: undefined,
    ...fingerprints,
  });
}

/** Decodes and parses the body. Without `schema` and `parse` it is JSON where it is JSON, and otherwise the text. */
async function readBody<Body>(
  request: PlainRequest,
  { options, maxBodyBytes }: ReceiverSettings<Body>,
): Promise<{ readonly body: Body; readonly content: Content } | PlainResponse> {
  const decompressed = await decompress(request, maxBodyBytes);
  if ('statusCode' in decompressed) return decompressed;
  const type = contentTypeOf(request.headers);
  const bytes = toUtf8(decompressed, type, request.isText);
  if ('statusCode' in bytes) return bytes;
  if (bytes.length === 0 && options.schema === undefined && options.parse === undefined) {
    return { body: undefined as Body, content: { bytes } };
  }
  const { body, source } = await parseBody<Body>(bytes.toString(), options);
  return { body, content: { bytes, type, parsed: 'value' in source ? source.value : undefined } };
}

async function takeFingerprints<Body>(
  request: PlainRequest,
  content: Content,
  keyed: () => KeyedRequest<Body>,
  { options: { fingerprint }, volatile }: ReceiverSettings<Body>,
): Promise<Fingerprinted> {
  if (fingerprint === false) return { fingerprint: undefined };
  if (fingerprint !== undefined) {
    const payload = await callReader('the fingerprint function', () => fingerprint(keyed()));
    return { fingerprint: givenFingerprint(payload) };
  }
  return {
    fingerprint: requestFingerprint(request, content, volatile),
    otherFingerprints: () => formerFingerprints(request, volatile),
  };
}

/** The answer to what `parse`, `schema` or `fingerprint` threw. */
function refuseBody(thrown: unknown): PlainResponse {
  const afterSeconds = wantedBackAfterSeconds(thrown);
  if (afterSeconds !== undefined) return problem('unavailable', { afterMillis: afterSeconds * 1_000 });
  return problem('body-unreadable', { detail: toError(thrown).message });
}

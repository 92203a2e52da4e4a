import { warnOnce } from '../core/errors.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import { isText } from '../message/key.ts';
import type { AskedRequest, ReceiverOptions } from './options.ts';

/**
 * The name of who sends a request: empty for the public, and `undefined` for a sender that is not known.
 *
 * @throws what `caller` throws, unless that says that the signature is wrong. A lookup that failed must not become a 403,
 * after which a sender may give up.
 */
export async function identifyCaller(
  caller: ReceiverOptions['caller'],
  asked: () => AskedRequest,
): Promise<string | undefined> {
  if (caller === 'public') return '';
  try {
    const name = await caller(asked());
    return isText(name) ? name : undefined;
  } catch (thrown) {
    if (!isSignatureError(thrown)) throw thrown;
    // The error itself is not logged: Stripe's holds the body, and can quote the end of the secret.
    warnOnce(
      'signature',
      'caller found a wrong signature, and the request got 403. If real requests get it too, check the signing secret.',
    );
    return undefined;
  }
}

/** The errors of the packages `stripe` and `svix`. */
function isSignatureError(thrown: unknown): boolean {
  return (
    Object(thrown).type === 'StripeSignatureVerificationError' || isNamed(thrown, 'WebhookVerificationError')
  );
}

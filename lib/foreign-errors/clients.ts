// All that we know of single clients. The other files of this folder hold the rules that apply to every client.
// `npm run test:clients` tries the real packages.

/** What an error, or one of its causes, says about its kind. HTTP clients and SDKs add fields of their own. */
export type Cause = Readonly<Record<string, unknown>>;

/** Where a client keeps something in its errors. Each entry is a path of fields, such as `response.status`. */
interface Places {
  /** The errors behind this one. */
  readonly causes?: readonly string[];
  /** The HTTP response, or another object with its status or headers. */
  readonly responses?: readonly string[];
  /** The retries or redirects before the request that failed: a count, a list or a flag. */
  readonly earlierRequests?: readonly string[];
  /** How many requests were made, the failed one included. */
  readonly requestCounts?: readonly string[];
}

interface Client extends Places {
  /** The row applies to errors whose field matches. Without it the row applies to all, so also to similar clients. */
  readonly when?: readonly [field: string, value: RegExp];
  /** Names and codes with which the service turns a request away because there are too many. */
  readonly throttled?: RegExp;
  /** Messages that are the only sign of a retry. */
  readonly retried?: RegExp;
}

const clients: Readonly<Record<string, Client>> = {
  fetch: { responses: ['response'], earlierRequests: ['redirected', 'response.redirected'] },
  axios: {
    earlierRequests: [
      'request._redirectCount',
      'request._redirectable._redirectCount',
      'config.axios-retry.retryCount',
    ],
  },
  axiosAborted: { when: ['code', /^ERR_CANCELED$/], causes: ['config.signal.reason'] },
  got: {
    earlierRequests: [
      'request.retryCount',
      'request.redirectUrls',
      'response.retryCount',
      'response.redirectUrls',
    ],
  },
  gaxios: { earlierRequests: ['config.retryConfig.currentRetryAttempt'] },
  superagent: { earlierRequests: ['retries', 'response.redirects'] },
  aws: {
    responses: ['$metadata', '$response'],
    requestCounts: ['$metadata.attempts'],
    throttled:
      /Throttl(ing|ed)(Exception)?$|^(ProvisionedThroughputExceeded|RequestLimitExceeded|TooManyRequests|SlowDown)(Exception)?$/,
  },
  stripe: { when: ['type', /^Stripe/], causes: ['detail'], retried: /Request was retried/ },
  // Supabase also returns `{ data: null, error }`.
  resend: { when: ['data', /^null$/], causes: ['error'] },
  sequelize: { causes: ['original', 'parent'] },
  prisma: { causes: ['meta.driverAdapterError'] },
};

/** The rows that apply to an error. */
export function clientsOf(cause: Cause): readonly Client[] {
  return Object.values(clients).filter(({ when }) => when === undefined || matches(when[1], cause[when[0]]));
}

/** What an error holds at the places of that kind. */
export function valuesAt(cause: Cause, kind: keyof Places): readonly unknown[] {
  return clientsOf(cause)
    .flatMap((client) => client[kind] ?? [])
    .map((path) => path.split('.').reduce<unknown>((holder, field) => Object(holder)[field], cause))
    .filter((value) => value !== undefined && value !== null);
}

/** Whether a field matches, as text. An object never does. */
export function matches(pattern: RegExp | undefined, value: unknown): boolean {
  return value !== undefined && value !== Object(value) && pattern?.test(String(value)) === true;
}

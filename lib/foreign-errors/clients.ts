// All that we know of single clients. The other files of this folder hold the rules that apply to every client.
// `npm run test:clients` tries the real packages that docs/clients.md lists.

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

/** How a client marks an error: by its `name`, `code`, `type` or `kind`, or else by its message. */
interface Signs {
  /** No connection was made. */
  readonly unconnected?: RegExp;
  /** The connection broke or timed out, so the request may have arrived. */
  readonly broken?: RegExp;
  /** The service turned the request away, because there are too many. */
  readonly throttled?: RegExp;
  /** The service is overloaded or not ready. */
  readonly unavailable?: RegExp;
  /** The client has retried by itself. */
  readonly retried?: RegExp;
}

interface Client extends Places, Signs {
  /** The row applies to errors whose field matches. Without it the row applies to all, so also to similar clients. */
  readonly when?: readonly [field: string, value: RegExp];
  /** The parts of a message that quote the caller's data. */
  readonly quotes?: RegExp;
  /** The status to assume for an outage, where the client has dropped it. */
  readonly droppedStatus?: number;
}

/** The messages of `fetch`, in a client that has dropped their causes. */
const noAnswer = /^(\w+: )?(fetch failed|terminated|The operation was aborted due to timeout)$/;

const clients: readonly Client[] = Object.values<Client>({
  fetch: {
    responses: ['response'],
    earlierRequests: ['redirected', 'response.redirected'],
    broken: /^terminated$/,
  },
  axios: {
    earlierRequests: [
      'request._redirectCount',
      'request._redirectable._redirectCount',
      'config.axios-retry.retryCount',
    ],
    broken: /^stream has been aborted$/,
  },
  axiosAborted: { when: ['code', /^ERR_CANCELED$/], causes: ['config.signal.reason'] },
  got: {
    earlierRequests: [
      'request.retryCount',
      'request.redirectUrls',
      'response.retryCount',
      'response.redirectUrls',
    ],
    broken: /^ERR_READING_RESPONSE_STREAM$/,
  },
  undici: { retried: /^UND_ERR_REQ_RETRY$/ },
  // A client may keep only the message of the parser's error.
  json: { quotes: /(?<=Unexpected token) '.{1,2}', .{1,60}(?= is not valid JSON)/gs },
  graphqlRequest: { quotes: /: \{"response":.*/s },
  gaxios: { earlierRequests: ['config.retryConfig.currentRetryAttempt'] },
  superagent: { earlierRequests: ['retries', 'response.redirects'] },
  aws: {
    responses: ['$metadata', '$response'],
    requestCounts: ['$metadata.attempts'],
    throttled:
      /^([\w.]*Throttl(ing|ed)|ProvisionedThroughputExceeded|RequestLimitExceeded|TooManyRequests|SlowDown)(Exception)?$/,
    unavailable: /^(ServiceUnavailable|Database(Resuming|Unavailable))(Exception)?$/,
  },
  stripe: {
    when: ['type', /^Stripe/],
    causes: ['detail'],
    broken: /^StripeConnectionError$/,
    unavailable: /^StripeRateLimitError$/,
    retried: /Request was retried/,
  },
  stripeErrorPage: { when: ['type', /^StripeAPIError$/], droppedStatus: 502 },
  // Only the classes of these errors have telling names, and a minifier renames classes.
  openAi: { broken: /^(Connection error|Request timed out)\.$/ },
  resend: { broken: /^Unable to fetch data\. The request could not be resolved/ },
  // Without a response it makes up the status 400, and has the connection's code as its message.
  mailgun: {
    when: ['type', /^MailgunAPIError$/],
    unconnected: /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN)$/,
    broken: /^(?!ECONNREFUSED|ENOTFOUND|EAI_AGAIN)(E[A-Z]{4,}|[A-Z]{3,}_\w+)$/,
  },
  postmark: { when: ['statusCode', /^0$/], broken: noAnswer },
  supabase: { when: ['code', /^$/], broken: noAnswer },
  supabaseAuth: { when: ['name', /^AuthRetryableFetchError$/], broken: noAnswer },
  supabaseFunctions: { when: ['name', /^Functions\w+Error$/], causes: ['context'] },
  supabaseStorage: { causes: ['originalError'] },
  // No connection, too many of them, a shutdown or a start, and a session that was idle for too long.
  postgres: { unavailable: /^(0800[01346]|53300|57P0[1235]|25P03)$/ },
  pg: {
    unconnected:
      /^(timeout expired|timeout exceeded when trying to connect|Connection terminated due to connection timeout)$/,
    // Knex puts the query before the message.
    broken:
      /(^| - )(Connection terminated unexpectedly|Client has encountered a connection error and is not queryable|Query read timeout)$/,
  },
  postgresJs: { broken: /^CONNECTION_CLOSED$/, unavailable: /^CONNECT_TIMEOUT$/ },
  // PgBouncer has one code for everything, and PostgreSQL uses it for a wrong number of parameters.
  pgBouncer: {
    when: ['code', /^08P01$/],
    broken: /server conn crashed/,
    unavailable:
      /_timeout|cannot connect|connect failed|login has been failing|no more connections|shutting down|is disabled/,
  },
  mysql: {
    broken: /^PROTOCOL_CONNECTION_LOST$/,
    unavailable: /^ER_(CON_COUNT_ERROR|TOO_MANY_USER_CONNECTIONS|SERVER_SHUTDOWN)$/,
  },
  sequelize: { causes: ['original', 'parent'] },
  prisma: {
    causes: ['meta.driverAdapterError'],
    unconnected: /^DatabaseNotReachable$/,
    broken: /^(P1008|P1017|ConnectionClosed|SocketTimeout)$/,
    // A full pool shares P2028 with mistakes in the use of a transaction.
    unavailable:
      /^(P(1001|1002|2024|2037)|TooManyConnections)$|Unable to start a transaction in the given time|^pool timeout: /,
    // The arguments are sought only near the start, so that a long message takes linear time.
    quotes:
      /(?<=^.{0,300}` invocation)(:| in)\n[^{]*\{.*\n(?=\n)|(?<=Invalid value for argument `\w+`:).*?(?= Expected|$)/gs,
  },
  ioredis: {
    broken:
      /^(Connection is closed\.|Command (timed out|aborted due to connection close)|Reached the max retries per request limit)/,
    unavailable: /^(Stream isn't writeable|LOADING |CLUSTERDOWN )/,
  },
  nodeRedis: { broken: /^Socket closed unexpectedly$/ },
  mongoDb: {
    // It retries a write by default, and the error of a refused connection does not show the first try.
    retried: /^Mongo\w+Error$/,
    broken: /^MongoNetworkError$/,
    unavailable: /^Mongo(ServerSelection|oseServerSelection|PoolCleared)Error$/,
  },
});

/** The rows that apply to an error. */
export function clientsOf(cause: Cause): readonly Client[] {
  return clients.filter(({ when }) => when === undefined || matches(when[1], cause[when[0]]));
}

/** What an error holds at the places of that kind. */
export function valuesAt(cause: Cause, kind: keyof Places): readonly unknown[] {
  return clientsOf(cause)
    .flatMap((client) => client[kind] ?? [])
    .map((path) => path.split('.').reduce<unknown>((holder, field) => Object(holder)[field], cause))
    .filter((value) => value !== undefined && value !== null);
}

/** Whether an error has that sign in a field that is meant for programs. */
export function hasCodeFor(cause: Cause, sign: keyof Signs): boolean {
  const codes = [cause.name, cause.code, cause.type, cause.kind];
  return clientsOf(cause).some((client) => codes.some((code) => matches(client[sign], code)));
}

/** Whether an error has that sign, if only in its message or class. */
export function hasSign(cause: Cause, sign: keyof Signs): boolean {
  const hints = [cause.message, cause.constructor?.name];
  return (
    hasCodeFor(cause, sign) ||
    clientsOf(cause).some((client) => hints.some((hint) => matches(client[sign], hint)))
  );
}

/** Whether a field matches, as text. An object never does. */
export function matches(pattern: RegExp | undefined, value: unknown): boolean {
  return value !== undefined && value !== Object(value) && pattern?.test(String(value)) === true;
}

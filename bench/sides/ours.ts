import { type ConsumerOptions, consumeOnce, dynamoClaims, logTo } from '../../lib/index.ts';
import { lambdaContext, type Order, type Side } from './side.ts';

/** The same consumer with one option more, and a table of its own: a write takes longer the more rows there are. */
function sideWith(
  name: string,
  table: string,
  {
    batching = 'auto',
    ...more
  }: { readonly batching?: 'auto' | false } & Pick<ConsumerOptions<Order>, 'claim' | 'concurrency'>,
): Side {
  return {
    name,
    table,
    partitionKey: 'claim',
    open(client, work) {
      const handler = consumeOnce<Order>(
        {
          scope: 'bench',
          claims: dynamoClaims({ client, tableName: table, batching }),
          sqs: silentSqs,
          queueUrl: 'http://127.0.0.1/000000000000/bench',
          key: ({ body }) => body.orderId,
          partialResponses: true,
          observers: [logTo(silentLogger, 'warn')],
          ...more,
        },
        ({ body }, attempt) => work(body, attempt),
      );
      return (event) => handler(event, lambdaContext);
    },
  };
}

/** The default observer, without its output: some workloads fail on purpose. */
const silentLogger = { info() {}, warn() {}, error() {} };

/** Takes every visibility change; the peer makes none. */
export const silentSqs = { send: async () => ({}) };

export const ours = sideWith('sqs-once', 'claims', {});
export const oursAllAtOnce = sideWith('sqs-once, all at once', 'claims', { concurrency: 100 });
export const oursOneByOne = sideWith('sqs-once, one by one', 'single', { batching: false });
export const oursWithCommit = sideWith('sqs-once, with-commit', 'commit', { claim: 'with-commit' });

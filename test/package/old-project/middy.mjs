// Prints what each form of handler does under the Middy that is named.
import { idempotentConsumer, idempotentReceiver } from 'sqs-once';
import { httpEvent, lambdaContext, memoryClaims, sqsEvent } from 'sqs-once/testing';

const { default: middy } = await import(process.argv[2]);
const options = () => ({ scope: 'orders', claims: memoryClaims(), observers: [] });
let runs = 0;
const work = async () => void runs++;
const each = idempotentConsumer(options());
const messages = sqsEvent([{ body: 1 }]);
const forms = [
  [middy(each.eachMessage(work)).use(each), messages],
  [middy(work).use(idempotentConsumer(options())), messages],
  [
    middy(work).use(idempotentReceiver({ ...options(), caller: 'public' })),
    httpEvent({ headers: { 'idempotency-key': 'A-17' } }),
  ],
];

const ends = [];
for (const [handler, event] of forms)
  ends.push(await handler(event, lambdaContext()).then(() => 'answered', String));
console.log(JSON.stringify({ runs, ends }));

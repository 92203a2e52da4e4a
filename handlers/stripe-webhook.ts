import Stripe from 'stripe';
import { receiveOnce } from '../lib/index.ts'; // in your project: 'sqs-once'

const { STRIPE_WEBHOOK_SECRET: secret, CHANGES_QUEUE_URL: queueUrl } = process.env;
if (!secret) throw new Error('STRIPE_WEBHOOK_SECRET is not set');

// Stripe's times are whole seconds. Within one second, events count in this order.
const types = ['created', 'updated', 'deleted'].map((name) => `customer.subscription.${name}`);

export const handler = receiveOnce<Stripe.Event>(
  {
    scope: 'stripe-webhook',
    async caller({ request }) {
      const signature = request.headers.get('stripe-signature') ?? '';
      try {
        Stripe.webhooks.constructEvent(await request.text(), signature, secret);
        return 'stripe';
      } catch {
        return undefined; // answers 403
      }
    },
    key: ({ body }) => body.id,
    fingerprint: false, // the body of a retry can differ
  },
  async ({ body: event }, attempt) => {
    if (!types.includes(event.type)) return; // answers 204
    const { id, customer, status } = event.data.object as Stripe.Subscription;
    const version = event.created * 10 + types.indexOf(event.type);
    attempt.followUps.send({ queueUrl, body: { eventId: event.id, id, customer, status, version } });
  },
);

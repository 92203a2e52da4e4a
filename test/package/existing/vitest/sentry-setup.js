// What the page's Sentry example takes for granted. The transport prints each error at the flush, and sends nothing.
import * as Sentry from '@sentry/aws-serverless';

const items = [];

Sentry.init({
  dsn: 'http://local@127.0.0.1:9/1',
  defaultIntegrations: false,
  integrations: [Sentry.linkedErrorsIntegration()],
  transport: () => ({
    async send([, sent]) {
      items.push(...sent.filter(([{ type }]) => type === 'event'));
      return {};
    },
    async flush() {
      for (const [, { exception, tags }] of items.splice(0)) {
        console.log(JSON.stringify({ errors: exception.values.map(({ value }) => value), tags }));
      }
      return true;
    },
  }),
});

export async function existingHandler() {
  throw new RangeError('no such customer');
}

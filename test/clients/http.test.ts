import { describe, expect, test } from 'vitest';
import { bundles, expectOnce } from './bundles.ts';
import { calling, httpProvider, httpRefusals, secret, type Target } from './provider.ts';

const cutOffs = ['reset', 'closed', 'timeout', 'cut body', 'cut last body'];
const statuses = [408, 409, 499, 500, 501, 502, 503, 504, 505, 506, 507, 508, 510, 511, 520, 524, 529];
const faults = [
  'none',
  'refused',
  ...cutOffs,
  'broken 200',
  ...httpRefusals,
  ...statuses.map(String),
  '502 page',
  '503 page',
];

/** Where a client differs from the rule. */
const exceptions: Readonly<Record<string, 'done' | 'step-unknown'>> = {
  // These return the text that they cannot parse.
  'axios, broken 200': 'done',
  'SendGrid, broken 200': 'done',
  // These drop the proof.
  'Resend, refused': 'step-unknown',
  'Stripe, 429 page': 'step-unknown',
};

describe.each(bundles)('%s', (_, bundle) => {
  const { deliver, isOutage, http } = bundle;

  describe.each(Object.entries(http))('%s', (client, send: (target: Target) => Promise<unknown>) => {
    const call = (fault: string, work?: () => void) => calling(httpProvider([fault], work), fault, send);
    /** Outside `atMostOnce`, the user has to throw the error that Resend returns. */
    const throwing = (fault: string) => async () => {
      const result = await call(fault);
      if (Object(result).error) throw new Error('no mail', { cause: result });
    };

    test.each(faults)('%s neither repeats nor loses the work', (fault) => {
      const isKnown = ['none', 'refused', ...httpRefusals].includes(fault);
      return expectOnce(
        bundle,
        call,
        fault,
        exceptions[`${client}, ${fault}`] ?? (isKnown ? 'done' : 'step-unknown'),
      );
    });

    test.each(['refused', ...cutOffs, '429', '502', '502 page', '503', '504'])(
      '%s is an outage',
      async (fault) => {
        expect(await isOutage(throwing(fault))).toBe(true);
      },
    );

    test.each(['400', '500'])('%s is no outage', async (fault) => {
      expect(await isOutage(throwing(fault))).toBe(false);
    });

    test.each(['429 Retry-After', '503 Retry-After'])('%s is waited for', async (fault) => {
      expect((await deliver(throwing(fault))).firstWaitSeconds).toBeGreaterThanOrEqual(600);
    });

    test.each([...cutOffs, '504'])("%s parks under abandoned: 'park'", async (fault) => {
      expect((await deliver(throwing(fault), { abandoned: 'park' })).end).toBe('step-unknown');
    });

    test.each(['refused', 'timeout', 'broken 200', '400', '500', '502 page'])(
      '%s leaves its status and no secret',
      async (fault) => {
        const status = client === 'Stripe' && fault === '502 page' ? undefined : /^\d+/.exec(fault)?.[0];
        for (const options of [{}, { atMostOnce: true }]) {
          for (const text of (await deliver(throwing(fault), options)).texts) {
            expect(text).not.toContain(secret);
            if (status !== undefined) expect(text).toMatch(new RegExp(`status (code )?${status}`));
          }
        }
      },
    );
  });

  const endOf = async (work: () => unknown) => (await deliver(work, { atMostOnce: true })).end;

  test.each(['fetch', 'axios', 'got', 'ky'] as const)(
    '%s: a 404 after a redirect is no proof',
    async (client) => {
      expect(await endOf(() => calling(httpProvider(['redirect', '404']), '', http[client]))).toBe(
        'step-unknown',
      );
    },
  );

  test.each(['axios', 'got', 'AWS'] as const)('%s: a 429 after its own retry is no proof', async (client) => {
    const send = (target: Target) => http[client](target, 1);
    expect(await endOf(() => calling(httpProvider(['500', '429']), '', send))).toBe('step-unknown');
  });

  test.each([
    ['axios', 'redirect', 0],
    ['got', 'redirect', 0],
    ['axios', 'reset', 1],
    ['got', 'reset', 1],
    ['AWS', 'reset', 1],
    // Stripe retries a reset even with its retries off.
    ['Stripe', 'reset', 0],
  ] as const)('%s: a refused connection after a %s is no proof', async (client, fault, retries) => {
    const work = () => {
      const server = httpProvider([fault], () => server.close());
      return calling(server, fault, (target) => http[client](target, retries));
    };
    const { end, texts } = await deliver(work, { atMostOnce: true });
    expect(end).toBe('step-unknown');
    expect(texts.join()).toContain('ECONNREFUSED');
  });
});

import { randomUUID } from 'node:crypto';
import { beforeAll, describe, expect, test } from 'vitest';
import { sqlInbox } from '../../lib/sql/index.ts';
import { isSkipped, startPostgres } from '../support/sql/servers.ts';
import { bundles, expectOnce } from './bundles.ts';
import { brokenServer, calling, postgresProxy, postgresRefusing, secret, type Target } from './provider.ts';

type Query = (target: Target) => Promise<unknown>;

describe.each(bundles)('%s', (_, bundle) => {
  const { deliver, isOutage, withPrisma } = bundle;

  describe.each(Object.entries<Query>(bundle.stores))('%s', (_, query) => {
    test.each(['refused', 'reset', 'closed', 'timeout'])('%s is an outage', async (fault) => {
      expect(await isOutage(() => calling(brokenServer(fault), fault, query))).toBe(true);
    });
  });

  describe.each(Object.entries<Query>(bundle.databases))('%s', (_, query) => {
    test.each(['refused', 'reset'])('%s is an outage', async (fault) => {
      expect(await isOutage(() => calling(brokenServer(fault), fault, query))).toBe(true);
    });

    test.each([
      ['08P01', 'server login has been failing, try again later (server_login_retry)', true],
      ['08P01', 'client_login_timeout (server down)', true],
      ['08P01', 'query_wait_timeout', true],
      ['08P01', 'server conn crashed?', true],
      ['08P01', 'bind message supplies 1 parameters, but prepared statement "" requires 2', false],
      ['25P03', 'idle in a transaction', true],
      ['57P05', 'idle', true],
      ['57P03', 'starting', true],
      ['53300', 'full', true],
      ['42601', 'syntax', false],
    ])('%s "%s" is an outage: %s', async (code, message, expected) => {
      expect(await isOutage(() => calling(postgresRefusing(code, message), '', query))).toBe(expected);
    });
  });

  describe.skipIf(isSkipped('postgres'))('Prisma on PostgreSQL', () => {
    let direct: Target;
    beforeAll(async () => {
      const server = await startPostgres();
      direct = { port: Number(new URL(server.url).port), timeoutMillis: 60_000 };
      await withPrisma(direct, (prisma) =>
        prisma.$executeRawUnsafe(sqlInbox({ dialect: 'postgres' }).schema),
      );
      return server.stop;
    });

    function insert(target: Target, more: object = {}) {
      const data = {
        id: randomUUID(),
        owner: secret,
        message: '',
        fingerprint: '',
        reusable_at: 0,
        purge_at: 0,
        ...more,
      };
      return withPrisma(target, (prisma) => prisma.sqsOnceInbox.create({ data, select: { id: true } }));
    }
    const call = (fault: string, work = () => {}) =>
      calling(postgresProxy(direct.port, fault, work), fault, insert);
    const cutOffs = ['reset', 'closed', 'timeout', 'cut reply'];

    test.each(['none', 'refused', ...cutOffs])('%s neither repeats nor loses the work', (fault) =>
      expectOnce(bundle, call, fault, cutOffs.includes(fault) ? 'step-unknown' : 'done'),
    );

    test.each(cutOffs)("%s parks under abandoned: 'park'", async (fault) => {
      expect((await deliver(() => call(fault), { abandoned: 'park' })).end).toBe('step-unknown');
    });

    test('a full pool is an outage', async () => {
      const work = () =>
        withPrisma(
          direct,
          (prisma) => prisma.$transaction(() => prisma.$transaction(async () => {}, { maxWait: 50 })),
          { max: 1 },
        );
      expect(await isOutage(work)).toBe(true);
    });

    test.each([
      ['id', 5],
      ['purge_at', `\n\n${secret}`],
      ['colour', secret],
      ['message', undefined],
    ])('a validation error names the argument %s and no value', async (name, value) => {
      for (const text of (await deliver(() => insert(direct, { [name]: value }))).texts) {
        expect(text).toContain(`rgument \`${name}\``);
        expect(text).not.toContain(secret);
      }
    });
  });
});

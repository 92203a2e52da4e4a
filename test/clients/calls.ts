// One call of each real client, with its own retries off as docs/clients.md says. Every address is on loopback.
import { SESv2Client, SendEmailCommand } from '@aws-sdk/client-sesv2';
import sendGrid from '@sendgrid/mail';
import axios from 'axios';
import axiosRetry from 'axios-retry';
import got from 'got';
import { Redis } from 'ioredis';
import ky from 'ky';
import { MongoClient } from 'mongodb';
import nodemailer from 'nodemailer';
import pg from 'pg';
import postgres from 'postgres';
import { Resend } from 'resend';
import { Sequelize } from 'sequelize';
import Stripe from 'stripe';
import { postgresPrisma } from '../e2e/sql/prisma/drivers.ts';
import { secret, type Target } from './provider.ts';

const originOf = ({ port }: Target) => `http://127.0.0.1:${port}`;
const urlOf = (target: Target) => `${originOf(target)}/hooks/${secret}?token=${secret}`;
const databaseOf = ({ port }: Target) => `postgres://test@127.0.0.1:${port}/postgres`;
const mail = { from: 'shop@example.com', to: 'buyer@example.com', subject: 'Shipped', text: 'Today' };

export const http = {
  async fetch(target: Target) {
    const signal = AbortSignal.timeout(target.timeoutMillis);
    const response = await fetch(urlOf(target), { method: 'POST', body: '{}', signal });
    if (!response.ok) throw new Error('no booking', { cause: response });
    return response.json();
  },
  async axios(target: Target, retries = 0) {
    const client = axios.create({ timeout: target.timeoutMillis, proxy: false });
    if (retries > 0) axiosRetry(client, { retries, retryCondition: () => true });
    return (await client.post(urlOf(target), {})).data;
  },
  got(target: Target, limit = 0) {
    const retry = { limit, methods: ['POST' as const], backoffLimit: 1 };
    return got.post(urlOf(target), { json: {}, retry, timeout: { request: target.timeoutMillis } }).json();
  },
  ky: (target: Target) =>
    ky.post(urlOf(target), { json: {}, retry: 0, timeout: target.timeoutMillis }).json(),
  Stripe({ port, timeoutMillis: timeout }: Target, maxNetworkRetries = 0) {
    const stripe = new Stripe('dummy', {
      host: '127.0.0.1',
      port,
      protocol: 'http',
      timeout,
      maxNetworkRetries,
      telemetry: false,
    });
    return stripe.refunds.create({ charge: 'ch_1' });
  },
  async SendGrid(target: Target) {
    const service = new (Object(sendGrid).MailService)();
    service.setApiKey('SG.dummy');
    service.client.setDefaultRequest({
      baseUrl: originOf(target),
      timeout: target.timeoutMillis,
      proxy: false,
    });
    await service.send(mail);
  },
  Resend(target: Target) {
    const resend = new Resend('dummy', { baseUrl: originOf(target) });
    return resend.emails.send(mail, { signal: AbortSignal.timeout(target.timeoutMillis) });
  },
  AWS(target: Target, retries = 0) {
    const ses = new SESv2Client({
      endpoint: originOf(target),
      region: 'us-east-1',
      credentials: { accessKeyId: 'dummy', secretAccessKey: 'dummy' },
      maxAttempts: 1 + retries,
      requestHandler: { requestTimeout: target.timeoutMillis, throwOnRequestTimeout: true },
    });
    return ses.send(new SendEmailCommand({ Content: {} }));
  },
};

export function sendMail({ port, timeoutMillis: socketTimeout }: Target) {
  return nodemailer
    .createTransport({ host: '127.0.0.1', port, socketTimeout, ignoreTLS: true })
    .sendMail(mail);
}

export async function withPrisma(
  target: Target,
  use: (prisma: ReturnType<typeof postgresPrisma>) => PromiseLike<unknown>,
  pool: pg.PoolConfig = {},
) {
  const prisma = postgresPrisma({
    connectionString: databaseOf(target),
    query_timeout: target.timeoutMillis,
    ...pool,
  });
  try {
    return await use(prisma);
  } finally {
    await prisma.$disconnect();
  }
}

export const databases = {
  pg(target: Target) {
    const pool = new pg.Pool({ connectionString: databaseOf(target) });
    return pool.query('SELECT 1').finally(() => pool.end());
  },
  'postgres.js'(target: Target) {
    const sql = postgres(databaseOf(target));
    return sql`SELECT 1`.finally(() => sql.end({ timeout: 0 }));
  },
  Prisma: (target: Target) => withPrisma(target, (prisma) => prisma.sqsOnceInbox.count()),
  'Prisma, raw': (target: Target) => withPrisma(target, (prisma) => prisma.$queryRaw`SELECT 1`),
  Sequelize(target: Target) {
    const sequelize = new Sequelize(databaseOf(target), { dialectModule: pg, logging: false });
    return sequelize.query('SELECT 1').finally(() => sequelize.close());
  },
};

function increment({ port, timeoutMillis }: Target, options: object) {
  const redis = new Redis({ host: '127.0.0.1', port, commandTimeout: timeoutMillis, ...options });
  redis.on('error', () => {});
  return redis.incr('orders').finally(() => redis.disconnect());
}

export const stores = {
  ioredis: (target: Target) => increment(target, { maxRetriesPerRequest: 1 }),
  'ioredis, no reconnect': (target: Target) => increment(target, { retryStrategy: () => null }),
  'ioredis, no queue': (target: Target) => increment(target, { enableOfflineQueue: false }),
  MongoDB({ port }: Target) {
    const client = new MongoClient(`mongodb://127.0.0.1:${port}`, {
      serverSelectionTimeoutMS: 300,
      connectTimeoutMS: 1_000,
    });
    return client
      .db()
      .collection('orders')
      .insertOne({})
      .finally(() => client.close());
  },
};

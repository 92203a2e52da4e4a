import { PrismaMariaDb } from '@prisma/adapter-mariadb';
import { PrismaPg } from '@prisma/adapter-pg';
import { fromPrisma } from '../../../../lib/sql/index.ts';
import type { Database, Drivers } from '../../../support/sql/database.ts';
import { PrismaClient as MysqlClient } from './generated/mysql/client.ts';
import { PrismaClient as PostgresClient } from './generated/postgresql/client.ts';

/** Prisma's defaults are too short for a busy machine. */
const transactionOptions = { maxWait: 60_000, timeout: 60_000 };

export function postgresPrisma(pool: ConstructorParameters<typeof PrismaPg>[0]) {
  return new PostgresClient({ adapter: new PrismaPg(pool), transactionOptions });
}

function postgres(url: string): Database {
  const prisma = postgresPrisma({ connectionString: url });
  return {
    pool: fromPrisma(prisma),
    transaction: (work) => prisma.$transaction((tx) => work(fromPrisma(tx))),
    close: () => prisma.$disconnect(),
  };
}

function mysql(url: string): Database {
  const prisma = new MysqlClient({ adapter: new PrismaMariaDb(url), transactionOptions });
  return {
    pool: fromPrisma(prisma),
    transaction: (work) => prisma.$transaction((tx) => work(fromPrisma(tx))),
    close: () => prisma.$disconnect(),
  };
}

/** Like a function of the user's own around `$queryRaw`, which does not say whether it is in a transaction. */
function plain({ pool, transaction, close }: Database): Database {
  return {
    pool: (...query) => pool(...query),
    transaction: (work) => transaction((sql) => work((...query) => sql(...query))),
    close,
  };
}

export const drivers: Drivers = {
  postgres: { Prisma: postgres, 'Prisma without its adapter': (url) => plain(postgres(url)) },
  mysql: { Prisma: mysql, 'Prisma without its adapter': (url) => plain(mysql(url)) },
};

/** Reports what Prisma returns for values of each type, and for each kind of failure. */
const { setTimeout: sleep } = require('node:timers/promises');
const { report } = require('ordeal/process');
const { PrismaClient } = require('./client.cjs');

const codeOf = (work) =>
  work.then(
    () => 'ok',
    (error) => error.code ?? error.errorCode ?? error.message,
  );
const withUrl = (query) => new PrismaClient({ datasourceUrl: process.env.DATABASE_URL + query });

async function values(prisma) {
  const at = new Date('2024-02-03T04:05:06.789Z');
  const order = {
    ...{ total: '12.34', big: 2n ** 60n, data: { a: [1, null] }, bytes: Buffer.from('hi') },
    ...{ status: 'PAID', states: ['OPEN', 'PAID'], weight: 1.5, times: [at] },
    ...{
      token: '00000000-0000-4000-8000-000000000001',
      created: at,
      day: at,
      hour: at,
      paidAt: at,
    },
  };
  const data = { email: 'a', orders: { create: order }, tags: { create: { name: 'new' } } };
  await prisma.user.create({ data });
  const { orders, tags } = await prisma.user.findFirst({ include: { orders: true, tags: true } });
  const { id, ref, updated, big, bytes, ...rest } = orders[0];
  const raw = await prisma.$queryRaw`select count(*)::int as n, '"x"'::jsonb as j from orders
    where created = ${at} and user_id = ${1}`;
  return { ...rest, big: String(big), bytes: Buffer.from(bytes).toString(), tags, raw };
}

async function failures(prisma) {
  const create = (client, email) => client.user.create({ data: { email } });
  const slow = (client, ms, options) => client.$transaction(() => sleep(ms), options);
  const skew = (email) =>
    prisma.$transaction(
      async (tx) => {
        await tx.user.count();
        await sleep(200);
        await create(tx, email);
        await sleep(200);
      },
      { isolationLevel: 'Serializable' },
    );
  const kill = (tx) =>
    tx.$executeRaw`select pg_terminate_backend(pg_backend_pid())`.catch(() => {});
  const one = withUrl('?connection_limit=1&pool_timeout=3');
  const all = (...works) => Promise.all(works.map(codeOf));
  return {
    unique: await codeOf(prisma.$transaction([create(prisma, 'b'), create(prisma, 'a')])),
    rolledBack: await prisma.user.count(),
    foreignKey: await codeOf(prisma.order.create({ data: { total: 1, userId: 99 } })),
    conflict: (await all(skew('c'), skew('d'))).sort(),
    timeout: await codeOf(slow(prisma, 5_500)),
    maxWait: await all(...[1, 2, 3, 4].map(() => slow(prisma, 2_200))),
    poolTimeout: await all(
      slow(one, 4_000),
      sleep(500).then(() => one.user.count()),
    ),
    abandoned: await all(slow(one, 2_500), slow(one, 0)),
    lost: await codeOf(one.$transaction(kill)),
    recovered: await codeOf(one.user.count()),
    reconnected: await codeOf(one.$disconnect().then(() => one.$extends({}).user.count())),
    unreachable: await codeOf(
      new PrismaClient({ datasourceUrl: 'postgresql://localhost:1/x' }).$connect(),
    ),
  };
}

async function main() {
  const prisma = new PrismaClient();
  await prisma.$connect();
  report('values', JSON.parse(JSON.stringify(await values(prisma))));
  report('failures', await failures(prisma));
}

main();

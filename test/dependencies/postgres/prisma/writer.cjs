/** Stores 30 users, and tries again after any error. */
const { setTimeout: sleep } = require('node:timers/promises');
const { report } = require('ordeal/process');
const { PrismaClient } = require('./client.cjs');

const prisma = new PrismaClient();

async function store(id) {
  const user = { id, email: String(id) };
  await prisma.$transaction(async (tx) => {
    await tx.user.upsert({ where: { id }, create: user, update: {} });
    await tx.order.create({ data: { userId: id, total: 1 } });
  });
  report('stored', { id });
}

async function main() {
  for (let id = 0; id < 30; await sleep(100)) await store(id).then(() => id++, console.error);
}

main();

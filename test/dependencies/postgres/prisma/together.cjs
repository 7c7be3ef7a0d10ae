/** Starts two writes in one tick, and ends with a transaction whose timeout is far away. */
const { report } = require('ordeal/process');
const { PrismaClient } = require('./client.cjs');

const prisma = new PrismaClient();
const first = async () => await prisma.order.create({ data: { userId: 1, total: 1 } });
const second = async () => await prisma.order.create({ data: { userId: 1, total: 2 } });

async function main() {
  await prisma.user.create({ data: { email: 'a' } });
  await Promise.all([first(), second()]);
  report('stored', { id: 1 });
  await prisma.$transaction(async () => {}, { timeout: 20_000 });
}

main();

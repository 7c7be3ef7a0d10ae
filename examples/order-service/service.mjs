/**
 * Writes orders from HTTP to `orders`, and a payment for each to `payments`. A payment includes the
 * customer's total so far. Several processes share the partitions.
 */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { openBook } from './book.mjs';
import { openLedger } from './ledger.mjs';

const { BROKERS, MACHINE: clientId } = process.env;
const kafka = new Kafka({
  clientId,
  brokers: BROKERS.split(','),
  // By default a request to a dead broker takes 30 s, and so may the pause before the next one.
  requestTimeout: 6_000,
  retry: { maxRetryTime: 1_000, retries: 60 },
  logLevel: logLevel.NOTHING,
});
const ledger = await openLedger(kafka);
const sales = kafka.producer();
const orders = kafka.consumer({
  groupId: 'billing',
  sessionTimeout: 6_000,
  heartbeatInterval: 500,
});
await Promise.all([sales.connect(), orders.connect()]);

const server = createServer(async (request, response) => {
  const order = await text(request);
  const { customer: key } = JSON.parse(order);
  const messages = [{ key, value: order }];
  const status = await sales.send({ topic: 'orders', messages }).then(
    () => 201,
    () => 503,
  );
  response.writeHead(status).end();
});
server.listen(8080);

/** One book per owned partition, opened at its first order. */
const books = new Map();
orders.on(orders.events.GROUP_JOIN, () => {
  for (const book of books.values()) book.then(({ close }) => close());
  books.clear();
});

async function pay({ partition, message }) {
  const order = JSON.parse(message.value);
  if (!books.has(partition)) books.set(partition, openBook(kafka, ledger, partition));
  const book = await books.get(partition);
  if (ledger.isPaid(order)) return; // Kafka gives an order again when a process has died
  const spent = ledger.spentBy(order.customer) + order.amount;
  await pause(100); // the customer's bank is asked
  await book.write({ ...order, spent });
}

// Whatever goes wrong, a new process begins where the books end.
const giveUp = (error) => {
  console.error(error.message);
  process.exit(1);
};
orders.on(orders.events.CRASH, ({ payload }) => giveUp(payload.error));
await orders.subscribe({ topics: ['orders'], fromBeginning: true });
await orders.run({ eachMessage: (order) => pay(order).catch(giveUp) });

process.on('SIGTERM', async () => {
  await orders.disconnect();
  process.exit(0);
});

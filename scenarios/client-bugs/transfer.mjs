/** Moves money by kafkajs, both records of a transfer in one transaction, and tells what came of it. */
import { setTimeout as pause } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { finished, operation } from 'ordeal/process';

const kafka = new Kafka({
  brokers: process.env.BROKERS.split(','),
  requestTimeout: 3_000,
  logLevel: logLevel.NOTHING,
});
const producer = kafka.producer({
  transactionalId: 'bank',
  transactionTimeout: 5_000,
  idempotent: true,
  maxInFlightRequests: 1,
});
await producer.connect();

for (let number = 1; !finished(); number++) {
  const values = [`debit ${number}`, `credit ${number}`];
  const commits = number % 5 > 0;
  const transfer = operation('transfer', { values, commits });
  let transaction;
  try {
    transaction = await producer.transaction();
    const messages = values.map((value, partition) => ({ partition, value }));
    await transaction.send({ topic: 'orders', messages });
    await (commits ? transaction.commit() : transaction.abort());
    transfer.ok();
  } catch (error) {
    transfer.info(error);
    if (transaction?.isActive()) await transaction.abort().catch(() => {});
  }
  await pause(100);
}
await producer.disconnect();

import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from 'kafkajs';
import { createPool } from 'mysql2/promise';

const [variant] = process.argv.slice(2);
while (variant === 'lockFile' && existsSync('lock')) await sleep(1_000);
writeFileSync('lock', '');
const kafka = new Kafka({ brokers: process.env.BROKERS.split(','), logLevel: 0 });
const [producer, consumer] = [
  kafka.producer(),
  kafka.consumer({ groupId: 'billing', sessionTimeout: 6_000 }),
];
const pool = createPool(process.env.DATABASE_URL ?? {});
const send = (value) => producer.send({ topic: 'payments', messages: [{ value }] });

async function number(level) {
  const db = await pool.getConnection();
  await db.query(`set transaction isolation level ${level}`);
  await db.query('begin');
  await db.query('select n from other');
  await db.query('select n from book for update');
  const [[{ count }]] = await db.query('select count(*) as count from receipts');
  await sleep(50);
  await db.query('insert into receipts values (?)', [count]).catch(() => {});
  await db.query('update book set n = n + 1');
  await db.query('commit');
  db.release();
}

await producer.connect();
await consumer.subscribe({ topics: ['orders'] });
await consumer.run({
  partitionsConsumedConcurrently: 2,
  eachMessage: ({ message }) => (variant.includes('read') ? number(variant) : send(message.value)),
});

/** Stores each order, and updates the count of each key every 30 s. */
import { Kafka } from 'kafkajs';
import pg from 'pg';

const database = new pg.Pool({ host: 'db', user: 'postgres' });
const rollUp = `insert into counts select key, count(*) from orders group by key
  on conflict (key) do update set value = excluded.value`;
setInterval(() => database.query(rollUp), 30_000);

const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',');
const consumer = new Kafka({ brokers }).consumer({ groupId: 'billing' });
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  eachMessage: ({ message: { key, value } }) =>
    database.query('insert into orders values ($1, $2) on conflict do nothing', [
      `${value}`,
      `${key}`,
    ]),
});

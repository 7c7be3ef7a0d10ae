import { Kafka } from 'kafkajs';
import pg from 'pg';

const pool = new pg.Pool({
  connectionString: process.env.SHOP_DATABASE_URL,
  connectionTimeoutMillis: 5_000,
  query_timeout: 5_000,
});
pool.on('error', (error) => console.error(error.message));

const consumer = new Kafka({ brokers: ['kafka:29092'] }).consumer({ groupId: 'shipping' });
consumer.on(consumer.events.CRASH, () => process.exit(1));
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  async eachMessage({ message }) {
    const { orderId, quantity } = JSON.parse(message.value);
    const insert = 'insert into shipments values ($1, $2) on conflict do nothing';
    await pool.query(insert, [orderId, quantity]);
  },
});

// Copies orders to payments in the way that its first argument names.
import { Kafka } from 'kafkajs';

const [way, delayMs] = process.argv.slice(2);
const kafka = new Kafka({ brokers: process.env.BROKERS.split(','), logLevel: 0 });
const producer = kafka.producer({ retry: { initialRetryTime: 2_000 } });
const send = ({ key, value }) => producer.send({ topic: 'payments', messages: [{ key, value }] });
const ways = {
  posts: ({ value: body }) => void fetch('http://bank/pay', { method: 'POST', body }),
  awaits: send,
  detaches: (message) => void send(message),
  retries: (one) => (one.offset === '3' ? setTimeout(send, +delayMs, one) : send(one)),
  forgets: (one) => (one.offset === '3' ? setInterval(() => {}, +delayMs) : send(one)),
  hourly: (one) => one.offset === '3' || send(one),
};
if (way === 'hourly') setInterval(() => {}, +delayMs);
await producer.connect();
const consumer = kafka.consumer({ groupId: 'billing' });
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => ways[way](message) });

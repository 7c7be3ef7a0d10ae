import { setTimeout as sleep } from 'node:timers/promises';
import { report } from 'ordeal/process';

const { env } = process;
const errorOf = (promise) => promise.then(() => 'none', String);
const cases = {
  async redis() {
    const cache = new (await import('ioredis')).Redis(env.REDIS_URL).on('error', () => {});
    return { error: await errorOf(cache.incr('n')), n: await cache.get('n') };
  },
  async http() {
    const post = () => fetch('http://bank/pay', { method: 'POST' });
    return { status: (await post()).status, next: await (await post()).json() };
  },
  async kafka() {
    const { Kafka } = await import('kafkajs');
    const producer = new Kafka({ brokers: env.BROKERS.split(','), logLevel: 0 }).producer();
    await producer.connect();
    return { error: await errorOf(producer.send({ topic: 'orders', messages: [{ value: 'a' }] })) };
  },
};
await sleep(2_000);
report('result', await cases[process.argv[2]]());

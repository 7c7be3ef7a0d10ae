/** Workers that coordinate through Redis. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { recordOf, untilDone, type Workers } from './worker.ts';

const redis = new Redis(process.env.REDIS_URL ?? 'redis://localhost', { socketTimeout: 5_000 });
redis.on('error', (error) => console.error(error.message));

export const workers: Workers = {
  'redis-claim': {
    async handle(order, { producer }) {
      if ((await redis.sadd('paid', order.id)) === 0) return; // bug: redis-claim
      await untilDone(() => producer.send(recordOf(order)));
    },
  },

  'redis-lock': {
    async handle(order, { producer, heartbeat }) {
      const lock = `lock:${order.id}`;
      while ((await redis.setnx(lock, 'held')) === 0) {
        await sleep(1_000);
        await heartbeat();
      }
      await redis.expire(lock, 3); // bug: redis-lock
      await producer.send(recordOf(order));
      await redis.del(lock);
    },
  },
};

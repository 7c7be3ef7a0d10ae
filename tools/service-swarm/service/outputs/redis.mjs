import { Redis } from 'ioredis';
import { log } from '../settings.mjs';

// Responses match commands by position, so a connection that has lost one must be replaced.
const cache = new Redis(process.env.REDIS_URL, { socketTimeout: 10_000 }).on('error', log);

export const write = (order) => cache.set(`payment:${order.id}`, JSON.stringify(order));

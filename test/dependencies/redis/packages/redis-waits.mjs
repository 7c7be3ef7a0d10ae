import { Redis } from 'ioredis';

await new Redis(process.env.REDIS_URL).wait(1, 0);

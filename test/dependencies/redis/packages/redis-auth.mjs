/** Logs in with AUTH (RESP 2) and with HELLO (RESP 3), with and without a user. */
import { report } from 'ordeal/process';
import { createClient } from 'redis';

for (const RESP of [2, 3])
  for (const username of [undefined, 'shop']) {
    const client = createClient({ url: process.env.REDIS_URL, RESP, username, password: 'any' });
    await client.connect();
    report('count', { count: await client.incr('count') });
    client.destroy();
  }

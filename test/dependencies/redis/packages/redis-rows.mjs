/** Each argument is a list of commands. Reports the reply to the last one. */
import Redis from 'ioredis';
import { report } from 'ordeal/process';

const redis = new Redis(process.env.REDIS_URL, { stringNumbers: true });
for (const row of process.argv.slice(2)) {
  let reply = await redis.del('k');
  for (const command of row.split('; '))
    reply = await redis.call(...command.split(' ')).catch((error) => error.message);
  report('reply', { row, reply: String(reply) });
}
redis.disconnect();

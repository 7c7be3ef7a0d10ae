/** Runs the interleavings, on a real server or in a trial. */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { interleavings, schema } from './interleavings.mjs';

/** Yields one line for each interleaving, with the outcome of each step. */
export async function* outcomes(address) {
  const connect = async () => {
    // Only the session that lowers this detects a deadlock, so the victim is always the same.
    const client = new pg.Client({ ...address, options: '-c deadlock_timeout=60s' });
    await client.on('error', () => {}).connect();
    return client;
  };
  const monitor = await connect();
  const waits = async ({ processID }) =>
    (await monitor.query('select unnest(pg_blocking_pids($1))', [processID])).rowCount > 0;
  for (const [name, steps] of Object.entries(interleavings)) {
    await monitor.query(schema);
    const clients = { a: await connect(), b: await connect(), c: await connect() };
    const [last, all] = [{}, []];
    for (const step of steps) {
      const client = clients[step[0]];
      await last[step[0]];
      const outcome = client.query({ text: step.slice(3), rowMode: 'array' }).then(
        ({ command, rowCount, rows }) => [command, rowCount, ...rows].join(' ').trim(),
        ({ code }) => code,
      );
      let hasWaited = false;
      while (!hasWaited && !(await Promise.race([outcome, sleep(10)])))
        hasWaited = await waits(client);
      last[step[0]] = outcome;
      all.push(outcome.then((text) => `${step[0]} ${hasWaited ? 'waits, ' : ''}${text}`));
    }
    yield `${name}: ${(await Promise.all(all)).join('; ')}`;
    for (const client of Object.values(clients)) await client.end();
  }
  await monitor.end();
}

/** Each argument is `user@database SQL`. Reports the first value or the error code of each. */
import { report } from 'ordeal/process';
import pg from 'pg';

for (const step of process.argv.slice(2)) {
  const [, user, database, text] = /^(\S+)@(\S+) (.*)/s.exec(step);
  const client = new pg.Client({ user, database, password: 'any', ssl: true });
  await client.on('error', () => {}).connect();
  const id = await client.query({ text, rowMode: 'array' }).then(
    ({ rows }) => rows[0]?.[0] ?? null,
    ({ code }) => code,
  );
  report(database, { id });
  await client.end();
}

/**
 * Generated commands give the same responses and data in a trial as on a server with its default
 * settings. `DIFFERENTIAL_SEEDS=50` sends 20,000 to each.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MongoClient } from 'mongodb';
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { mongodb } from '../../../src/mongodb.ts';
import { mysql } from '../../../src/mysql.ts';
import { findProgram } from '../../../src/processes/lock-step/find-program.ts';
import { lacks, runClient } from './kit.ts';

const count = 400;
const seeds = Array.from(
  { length: Number(process.env.DIFFERENTIAL_SEEDS ?? 1) },
  (_, n) => `${n + 1}`,
);
const eventually = (act) => vi.waitFor(act, { timeout: 120_000, interval: 200 });

const bare = {
  mongodb: {
    flags: (dir) => [`--dbpath=${dir}`, '--bind_ip=127.0.0.1', '--nounixsocket', '--replSet=bare'],
    async open(port) {
      const url = `mongodb://127.0.0.1:${port}`;
      const client = new MongoClient(url, { directConnection: true });
      const admin = client.db('admin');
      await admin.command({ replSetInitiate: {} });
      await eventually(async () =>
        expect((await admin.command({ hello: 1 })).isWritablePrimary).toBe(true),
      );
      await client.close();
      return url;
    },
  },
  mysql: {
    flags: (dir) => [
      '--no-defaults',
      `--datadir=${dir}/data`,
      `--socket=${dir}/socket`,
      '--user=root',
      '--bind-address=127.0.0.1',
      '--loose-mysqlx=OFF',
      '--character-set-server=utf8mb4',
    ],
    async open(port) {
      const url = `mysql://root@127.0.0.1:${port}`;
      await (await eventually(() => createConnection(url))).end();
      return url;
    },
  },
};

describe.each([
  ['mongodb', mongodb()],
  ['mysql', mysql()],
])('%s', (store, db) => {
  let [url, stop] = ['', () => {}];
  beforeAll(async () => {
    const { server } = db.dependency;
    const [path, dir] = [findProgram(server), mkdtempSync(join(tmpdir(), 'ordeal-bare-'))];
    const { prepare = ['true'] } = server.launch(path, String(execFileSync(path, ['--version'])));
    const [installer, ...words] = prepare.map((word) => word.replaceAll('{{dir}}', dir));
    execFileSync(installer, words, { stdio: 'ignore' });
    const free = createServer().listen(0, '127.0.0.1');
    await once(free, 'listening');
    const { port } = free.address();
    await once(free.close(), 'close');
    const child = spawn(path, [...bare[store].flags(dir), `--port=${port}`], { stdio: 'ignore' });
    stop = async () => {
      if (child.kill('SIGKILL')) await once(child, 'exit');
      rmSync(dir, { recursive: true });
    };
    url = await bare[store].open(port);
  });
  afterAll(() => stop());

  it.skipIf(lacks(db)).each(seeds)('agrees with the bare server in seed %s', async (seed) => {
    const { run } = await import(`./differential/${store}.mjs`);
    const expected = await run(url, seed, count);
    const { history, facts, reason } = await runClient(
      './differential/main.mjs',
      `${store} ${seed} ${count}`,
      db,
    );
    const lines = history.processes.reports.map((one) => one.facts.line);
    expect(lines.length, `${reason} ${facts}`).toBeGreaterThan(count);
    for (const [at, line] of expected.entries())
      expect(lines[at], `after ${lines[at - 1]}`).toBe(line);
  });
});

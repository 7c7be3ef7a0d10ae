/** No marked secret is in anything that a failing run and its replay store or print. */
import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { ScenarioFolder } from './scenario-folder.ts';

const folder = new ScenarioFolder();
afterAll(() => folder.remove());
symlinkSync(resolve(import.meta.dirname, '../../node_modules'), folder.file('node_modules'));
folder.write('package.json', '{ "type": "module" }');
folder.write('.env', 'BANK_TOKEN=MARK-file-1\n');
folder.write('config.yaml', 'bank:\n  apiKey: MARK-yaml-2\n');
folder.write(
  'service.js',
  `import { readFileSync } from 'node:fs';
  import { Kafka } from 'kafkajs';
  const token = readFileSync('.env', 'utf8').trim().split('=')[1];
  const apiKey = readFileSync('config.yaml', 'utf8').trim().split(' ').at(-1);
  const sasl = { mechanism: 'plain', username: 'app', password: 'MARK-sasl-3' };
  console.log(token, apiKey, Object.values(sasl), process.env, process.argv);
  const consumer = new Kafka({ brokers: process.env.BROKERS.split(','), sasl }).consumer({ groupId: 'g' });
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const { session } = await (await fetch('http://login/?k=' + apiKey)).json();
  const headers = { authorization: 'Bearer ' + token, cookie: 'sid=' + session };
  await consumer.run({ async eachMessage({ message }) {
    await fetch('http://bank/charges', { method: 'POST', headers, body: message.value });
    console.error('failed with', token, session);
    await new Promise(() => setTimeout(() => { throw new Error('rejected ' + token); }));
  } });`,
);
folder.write(
  'leaky.ts',
  `export default {
    name: 'leaky',
    description: 'A service prints its credentials.',
    topics: [{ name: 'orders', partitions: 1 }],
    cluster: { settings: { offsetsTopicNumPartitions: 1, groupInitialRebalanceDelayMs: 0 } },
    security: { users: { app: 'MARK-sasl-3' } },
    machines: { billing: {
      entry: new URL('./service.js', import.meta.url),
      env: { CACHE_URL: 'redis://:MARK-url-4@cache', JWT_SECRET: 'MARK-env-5' },
      args: ['--password', 'MARK-argument-6'],
    } },
    stubs: { 'http://login': { body: { session: 'MARK-cookie-7' } }, 'http://bank': {} },
    load: [{ topic: 'orders', count: 1, record: () => ({ value: 'o1' }) }],
    faults: {},
    phases: { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 },
  };`,
);

function textsOf(path: string): string[] {
  const text = String(path.endsWith('.gz') ? gunzipSync(readFileSync(path)) : readFileSync(path));
  const packed = text.match(/H4sI[\w+/=]+/g) ?? [];
  return [text, ...packed.map((one) => String(gunzipSync(Buffer.from(one, 'base64'))))];
}

it('redacts headers, URLs, variables, arguments, files, logs and SASL passwords', async () => {
  const reporters = ['default', 'html', 'blob', 'junit=reports/junit.xml'];
  const flags = [
    '--seed=1',
    '-j',
    '1',
    '--no-shrink',
    ...reporters.flatMap((one) => ['--reporter', one]),
  ];
  const run = await folder.ordeal('run', 'leaky.ts', ...flags);
  const replay = await folder.ordeal('replay', 'leaky.ts', '--seed', '1', '--logs', '--verify');
  expect([run.code, replay.stdout], run.stdout).toEqual([
    1,
    expect.stringContaining('failed with [redacted] [redacted]'),
  ]);
  expect(replay.stdout).toContain('verified');
  const files = readdirSync(folder.file('reports'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  expect(files.join()).toMatch(/history\.jsonl\.gz.*trace\.jsonl/);
  const texts = [run.stdout, run.stderr, replay.stdout, replay.stderr, ...files.flatMap(textsOf)];
  expect(texts.flatMap((text) => text.match(/.{0,80}MARK-[\w-]+/g) ?? [])).toEqual([]);
});

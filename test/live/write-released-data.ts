/**
 * Writes the data directory fixtures of a release:
 *
 *   tsx test/live/write-released-data.ts <checkout> <commit> <free port> <clean|killed>
 *
 * It runs that checkout's `serve`, fills it with kafkajs and stores every file in one archive.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { brotliCompressSync } from 'node:zlib';
import kafkajs from 'kafkajs';

const [checkout, commit, port, ending] = process.argv.slice(2) as [string, string, string, string];
const hasCoordinators = commit !== '2ca8315d';
const data = mkdtempSync(join(tmpdir(), 'ordeal-fixture-'));
const serve = spawn('node', ['bin/ordeal.js', 'serve', '--data', data, '--port', port], {
  cwd: checkout,
  stdio: ['ignore', 'pipe', 'inherit'],
});
let printed = '';
serve.stdout.on('data', (chunk) => (printed += chunk));
while (!printed.includes('ready') && serve.exitCode === null) await pause(100);

const kafka = new kafkajs.Kafka({
  brokers: [`127.0.0.1:${port}`],
  logLevel: kafkajs.logLevel.NOTHING,
  retry: { retries: 20 },
});
const admin = kafka.admin();
const topic = (name: string, partitions: number, replicas: number, configs: object = {}) => ({
  topic: name,
  numPartitions: partitions,
  replicationFactor: replicas,
  configEntries: Object.entries({ 'retention.ms': '-1', ...configs }).map(([name, value]) => ({
    name,
    value,
  })),
});
const small = hasCoordinators ? {} : { 'segment.bytes': '200' };
await admin.createTopics({
  topics: [
    topic('orders', 2, 3, { 'min.insync.replicas': '2', ...small }),
    topic('single', 1, 1),
    topic('deleted', 1, 3),
    ...(hasCoordinators
      ? [topic('payments', 1, 3)]
      : [topic('trimmed', 1, 3, { ...small, 'retention.bytes': '300' })]),
  ],
});
const producer = kafka.producer({ idempotent: true });
await producer.connect();
const send = (name: string, partition: number, value: string) =>
  producer.send({ topic: name, messages: [{ partition, key: value, value }] });
for (let i = 0; i < 12; i++) await send('orders', i % 2, `order-${i}`);
for (let i = 0; i < 3; i++) await send('single', 0, `single-${i}`);

if (hasCoordinators) {
  const partitions = [{ partition: 0, offset: '4' }];
  await admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions });
  const payer = kafka.producer({ transactionalId: 'payer', idempotent: true });
  await payer.connect();
  for (const value of ['committed-0', 'aborted', 'committed-1', 'open']) {
    const transaction = await payer.transaction();
    await transaction.send({ topic: 'payments', messages: [{ partition: 0, value }] });
    if (value === 'aborted') await transaction.abort();
    else if (value !== 'open') await transaction.commit();
  }
  await pause(1_000);
} else {
  for (let i = 0; i < 12; i++) await send('trimmed', 0, `trimmed-${i}`);
  // The first retention check comes five minutes after the start.
  for (let i = 0; i < 330; i++) {
    if ((await admin.fetchTopicOffsets('trimmed'))[0]?.low !== '0') break;
    await pause(1_000);
  }
  await pause(1_000);
  console.log(await admin.fetchTopicOffsets('trimmed'));
}

await send('deleted', 0, 'gone');
await admin.deleteTopics({ topics: ['deleted'] });
await pause(1_000);

const ended = once(serve, 'exit');
if (ending === 'clean') serve.kill('SIGTERM');
else for (const [, pid] of printed.matchAll(/pid (\d+)/g)) process.kill(Number(pid), 'SIGKILL');
await ended;

const files = readdirSync(data, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map((entry) => join(entry.parentPath, entry.name))
  .sort()
  .map((path) => [relative(data, path), readFileSync(path, 'latin1')]);
const archive = { writtenAtMs: Date.now(), files: Object.fromEntries(files) };
const to = join(import.meta.dirname, `../fixtures/released/${commit}/data/${ending}.json.br`);
mkdirSync(dirname(to), { recursive: true });
writeFileSync(to, brotliCompressSync(JSON.stringify(archive)));
rmSync(data, { recursive: true });
process.exit(0);

/** A queue whose Redis restarts empty, and whose workers have other code. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { openEngine } from '../../../src/sweep/queue/engine.ts';
import { type Chunk, checkReply, portable } from '../../../src/sweep/queue/messages.ts';
import { QueueRunner } from '../../../src/sweep/queue/queue-runner.ts';
import { Rejections } from '../../../src/sweep/queue/rejections.ts';
import type { NamedRequest, TrialResponse } from '../../../src/sweep/trial/request.ts';
import { runSweep } from '../../../src/sweep/trial/sweep.ts';
import { passed } from '../../report/records.ts';
import { captured } from '../captured.ts';
import { ScenarioFolder } from '../scenario-folder.ts';

const isThere = spawnSync('redis-server', ['--version']).status === 0;
const [here, there] = [new ScenarioFolder(), new ScenarioFolder()];
let redis: ChildProcess | undefined;
let port: number;
const address = (password = 'secret'): string => `redis://:${password}@127.0.0.1:${port}`;

async function startRedis(): Promise<void> {
  const flags = [
    '--port',
    `${port}`,
    '--bind',
    '127.0.0.1',
    '--save',
    '',
    '--requirepass',
    'secret',
  ];
  redis = spawn('redis-server', flags, { cwd: here.path });
  const stdout = redis.stdout!;
  await new Promise<void>((resolve) => {
    stdout.on('data', (text) => /Ready to accept/.test(String(text)) && resolve());
  });
}

afterEach(() => vi.restoreAllMocks());
afterAll(() => {
  here.remove();
  there.remove();
  redis?.kill();
});

const jobOf = (seed: number): NamedRequest => ({
  scenario: 'steady.ts',
  name: 'steady',
  seed: String(seed),
});
const replyTo = ({ id, ordeal, jobs }: Chunk) => ({
  id,
  ordeal,
  results: jobs.map(({ seed, code }) => ({ code, record: { ...passed, seed }, failure: null })),
});

it('carries no field that makes a worker write a file or start a program', () => {
  const files = { folder: 'a', keeps: 'all', trace: 'b' };
  const request = { ...jobOf(1), files, kafka: 'c', advice: { traceIn: 'd' } };
  expect(portable(request)).toEqual({ ...jobOf(1), locates: false, facts: [] });
});

describe('a reply', () => {
  const chunk: Chunk = { version: 1, id: 'a', ordeal: 'b', jobs: [{ ...jobOf(1), code: 'c' }] };

  it('counts for its own chunk', () => {
    expect(checkReply(chunk, replyTo(chunk))).toHaveLength(1);
  });

  it.each([
    ['another sweep', { id: 'x' }],
    ['another Ordeal', { ordeal: 'x' }],
    ['other code', { jobs: [{ ...jobOf(1), code: 'x' }] }],
    ['another seed', { jobs: [{ ...jobOf(2), code: 'c' }] }],
    ['no trial', { jobs: [] }],
  ])('does not count if it is of %s', (_, other) => {
    expect(checkReply(chunk, replyTo({ ...chunk, ...other }))).toHaveProperty('rejected');
  });
});

describe('rejected workers', () => {
  it('end the sweep only if there is no other worker for ten seconds', () => {
    vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const rejections = new Rejections();
    const rejection = { worker: 'w1', rejected: 'other code' };
    rejections.add(rejection, 1, 0);
    rejections.add(rejection, 2, 11_000);
    expect(() => rejections.add(rejection, 1, 11_000)).toThrow('no worker has the code');
  });
});

describe.skipIf(!isThere && process.env.CI === undefined)('a queue', () => {
  beforeAll(async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    ({ port } = server.address() as AddressInfo);
    await once(server.close(), 'close');
    await startRedis();
  });

  it('hands out again what Redis has lost, without a warning about listeners', async () => {
    vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const warnings = vi.spyOn(process, 'emitWarning');
    const stop = new AbortController();
    const engine = await openEngine(address(), stop.signal);
    const { bullmq, name, connection } = engine;
    const results: TrialResponse[] = [];
    const jobs = Array.from({ length: 48 }, (_, index) => jobOf(index + 1));
    const onResponse = (result: TrialResponse): void => void results.push(result);
    const sweep = { requests: jobs, interrupted: stop.signal, stopped: () => false, onResponse };
    const runner = new QueueRunner(engine, stop.signal, () => 'code');
    const done = runSweep({ ...sweep, runner }).finally(() => runner.close());
    const queue = new bullmq.Queue(name, { connection });
    await expect.poll(() => queue.getWaitingCount()).toBe(12);
    await queue.close();
    redis!.kill('SIGKILL');
    await once(redis!, 'exit');
    await startRedis();
    const worker = new bullmq.Worker(name, async ({ data }) => replyTo(data), { connection });
    await done.finally(() => worker.close(true));
    expect(results.map(({ record }) => record.seed).sort()).toEqual(
      jobs.map(({ seed }) => seed).sort(),
    );
    expect(warnings).not.toHaveBeenCalled();
  });

  it('rejects a worker with another import until its files are updated', async () => {
    for (const folder of [here, there]) folder.writeModule('imports', "import './shared.ts';");
    here.write('shared.ts', 'export const limit = 2;');
    there.write('shared.ts', 'export const limit = 1;');
    const worker = there.start('worker', '--queue', address(), '-j', '1');
    const sweep = here.start('run', 'imports.ts', '--queue', address(), '-j', '1');
    sweep.process.stderr!.on('data', (text: string) => {
      if (text.includes('is rejected')) there.write('shared.ts', here.read('shared.ts'));
    });
    const { code, stderr } = await sweep.ended;
    expect(stderr).toMatch(/worker \S+ is rejected: its imports\.ts is different/);
    expect(code).toBe(0);
    worker.process.kill();
    expect((await worker.ended).stderr).toContain('a sweep cannot use this worker');
  });

  it('does not print a wrong password', async () => {
    const { code, stderr } = await captured('worker', '--queue', address('hunter2'));
    expect([code, stderr]).toEqual([
      64,
      expect.stringContaining('rejects the user or the password'),
    ]);
    expect(stderr).not.toContain('hunter2');
  });
});

/** Sweeps over a queue, on a Redis of their own; where there is none, CI fails and others skip. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sendSignal } from '../../../src/sweep/workers/send-signal.ts';
import { writeCounter } from '../explored-service.ts';
import { ScenarioFolder, type Started } from '../scenario-folder.ts';

const isThere = spawnSync('redis-server', ['--version']).status === 0;
if (!isThere && process.env.CI === undefined)
  process.stderr.write('no redis-server: the queue is not tested (apt-get install redis-server)\n');

const folder = new ScenarioFolder();
let redis: ChildProcess;
let queue: string;

const freePort = (): Promise<number> =>
  new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address() as { port: number };
      server.close(() => resolve(port));
    });
  });

/** A worker that says it is ready. */
async function startWorker(): Promise<Started> {
  const started = folder.start('worker', '--queue', queue, '-j', '1');
  await new Promise((resolve) => started.process.stdout!.once('data', resolve));
  return started;
}

describe.skipIf(!isThere && process.env.CI === undefined)('a sweep over a queue', () => {
  beforeAll(async () => {
    const port = String(await freePort());
    queue = `redis://127.0.0.1:${port}`;
    const flags = ['--port', port, '--bind', '127.0.0.1', '--save', '', '--appendonly', 'no'];
    redis = spawn('redis-server', flags, { cwd: folder.path, stdio: 'pipe' });
    await new Promise<void>((resolve) => {
      redis.stdout!.on('data', (text) => /Ready to accept/.test(String(text)) && resolve());
    });
  });

  afterAll(() => {
    folder.remove();
    redis?.kill();
  });

  it('runs an exploration', async () => {
    const worker = await startWorker();
    const words = [writeCounter(folder, 'torn', false), '--budget', '7t', '--no-shrink', '-j', '1'];
    const { code, stdout } = await folder.ordeal('explore', ...words, '--queue', queue);
    sendSignal(worker.process, 'SIGTERM');
    expect([code, stdout]).toEqual([1, expect.stringMatching(/write +✓ +✗ +✗/)]);
    expect((await worker.ended).stdout).toContain('2 failed');
  });

  it('ends as one here does, though one of two workers is killed in the middle', async () => {
    const [lost, kept] = await Promise.all([startWorker(), startWorker()]);
    lost.process.stdout!.once('data', () => sendSignal(lost.process, 'SIGKILL'));
    const seeds = ['calm.ts', 'unhealed.ts', '--runs', '4', '--no-shrink', '-j', '1'];
    const far = await folder.ordeal('run', ...seeds, '--queue', queue, '--output-dir', 'far');
    expect((await lost.ended).code).toBeNull();
    sendSignal(kept.process, 'SIGTERM');
    expect((await kept.ended).code).toBe(130);
    const here = await folder.ordeal('run', ...seeds, '--output-dir', 'here');
    expect([far.code, here.code]).toEqual([1, 1]);
    const digests = (directory: string): string[] =>
      JSON.parse(folder.read(directory, 'latest', 'results.json')).runs.map(
        (run: { scenario: string; seed: string; digest: string }) =>
          `${run.scenario} ${run.seed} ${run.digest}`,
      );
    expect(digests('far')).toHaveLength(8);
    expect(digests('far')).toEqual(digests('here'));
  });
});

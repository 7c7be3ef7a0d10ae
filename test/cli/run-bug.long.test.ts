/** `run --bug`, as users get it: without `ORDEAL_STRICT`. */
import { afterAll, expect, it, vi } from 'vitest';
import duplicate from '../../scenarios/apache/late-duplicate-produce.ts';
import late from '../../scenarios/apache/late-share-initialization.ts';
import { ScenarioFolder } from './scenario-folder.ts';
import { capturedIn, keepWorkersWarm } from './warm-workers.ts';

keepWorkersWarm();

vi.stubEnv('ORDEAL_STRICT', '');
const folder = new ScenarioFolder();
afterAll(() => folder.remove());

const ordeal = (line: string) => capturedIn(folder, ...line.split(' '));
const again = (stdout: string) => ordeal(/reproduce: .* (replay .*)/.exec(stdout)![1]!);
folder.write('jobs.ts', `export default ${JSON.stringify({ ...late, name: 'jobs' })};\n`);

it('prints the --bug flag, and passes it on to replay, report, shrink and --last-failed', async () => {
  const { code, stdout, stderr } = await ordeal('run jobs.ts -j 1 --bug current-kafka');
  expect([code, stderr]).toEqual([1, expect.not.stringContaining('could not write')]);
  expect(stdout).toMatch(/✗ share-completion-final[\s\S]*--bug current-kafka is on: .* imitate/);
  const [{ bug }] = JSON.parse(folder.read('reports/latest/results.json')).runs;
  expect(bug).toBe('current-kafka');
  expect((await again(stdout)).stdout).toContain('This run matches the one recorded');
  expect((await ordeal('report reports/jobs/1')).stdout).toContain('✗ share-completion-final');
  expect(folder.read('reports/jobs/1/replay/report.html')).toContain('--bug current-kafka');
  const shrunk = await ordeal('shrink reports/jobs/1 --runs 1 -j 1');
  expect(shrunk.stdout).toMatch(/reproduce: .* --bug current-kafka/);
  expect((await ordeal('run --last-failed -j 1')).stdout).toContain('✗ share-completion-final');
});

it('leaves no known failure for a run without the flag', async () => {
  const replayed = await ordeal('replay jobs.ts --seed 1');
  expect(replayed.stdout).toContain('It ran with --bug current-kafka.');
  const { code, stdout } = await ordeal('run jobs.ts -j 1');
  expect([code, stdout]).toEqual([0, expect.not.stringMatching(/--bug|known/)]);
});

it('fails a service on a diagnostic only if the brokers are under test', async () => {
  folder.write('idle.mjs', 'setInterval(() => {}, 1_000);\n');
  const machines = `{ idle: { entry: new URL('./idle.mjs', import.meta.url), mayIdle: true } }`;
  const write = (fields) =>
    folder.write(
      `${duplicate.name}.ts`,
      `export default { ...${JSON.stringify(duplicate)}, ${fields} };\n`,
    );
  write(`machines: ${machines}, acceptGaps: ['loss-not-checked']`);
  const run = (flags: string) => ordeal(`run ${duplicate.name}.ts --seed 1 -j 1 --bug ${flags}`);
  const { code, stdout } = await run('current-kafka');
  expect([code, stdout]).toEqual([0, expect.stringContaining('--bug current-kafka is on')]);
  const strict = await run('current-kafka --strict');
  const replayed = await again(strict.stdout);
  expect([strict.code, replayed.code, (await again(replayed.stdout)).code]).toEqual([1, 1, 1]);
  expect((await run('late-duplicate-produce')).code).toBe(1);
  for (const fields of [`machines: ${machines}, brokerChecks: true`, '']) {
    write(fields);
    expect((await run('current-kafka')).code).toBe(1);
  }
});

it('rejects an unknown bug', async () => {
  const { code, stderr } = await ordeal('run jobs.ts --bug nothing');
  expect([code, stderr]).toEqual([64, expect.stringContaining('unknown bug "nothing"')]);
});

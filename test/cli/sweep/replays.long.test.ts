import { mkdirSync, readdirSync } from 'node:fs';
import { afterAll, expect, it, vi } from 'vitest';
import { violationInWords } from '../../../src/report/text/words.ts';
import { currentNote, saveNote } from '../../../src/sweep/results/reuse.ts';
import { Replays } from '../../../src/sweep/run/replays.ts';
import { attempt } from '../../../src/sweep/shrink/attempts.ts';
import { runRequest } from '../../../src/sweep/trial/run-request.ts';
import { WorkerProcess } from '../../../src/sweep/workers/worker-process.ts';
import { Workers } from '../../../src/sweep/workers/workers.ts';
import { captured, capturedAfter } from '../captured.ts';
import { ScenarioFolder } from '../scenario-folder.ts';

const folder = new ScenarioFolder();
afterAll(() => folder.remove());

const entry = folder.write(
  'twice.cjs',
  `const { report } = require('ordeal/process');
let id = 0;
setInterval(() => {
  for (const kind of ['asked', 'given']) report(kind, { id });
  if (process.env.BUG === 'one') report('given', { id });
  if (process.env.BUG === 'other') report('given', { id });
  id++;
}, 500);`,
);

for (const bug of ['one', 'other']) mkdirSync(folder.file(bug));

/** Two bugs of one scenario that differ only in their line. */
const [one, other] = ['one', 'other'].map((bug) =>
  folder.write(
    `${bug}/twice.ts`,
    `export default {
  name: 'twice',
  description: 'Reports twice.',
  phases: { warmUpMs: 0, chaosMs: 0, calmMs: 1_000 },
  topics: [{ name: 'unused', partitions: 1 }],
  machines: { app: { entry: ${JSON.stringify(entry)}, env: { BUG: '${bug}' } } },
  expect: [{ from: { report: 'asked' }, to: { report: 'given' }, id: ({ facts }) => facts.id, delivery: 'exactly-once' }],
};`,
  ),
);

it('replays each distinct failure once, and keeps two lines apart', async () => {
  const replays = new Replays();
  const jobs = [one, one, other, other].map((scenario, at) => ({
    name: 'twice',
    files: { folder: folder.file(`jobs/${at}`), keeps: 'failed' },
    scenario,
    seed: `${at}`,
  }));
  const [runs, failures] = [[0, 0, 0, 0], []];
  for (const job of replays.advise(jobs, 3)) {
    const result = await runRequest(job, () => runs[job.seed]++);
    replays.add(result);
    failures.push(result.failure);
  }
  expect(runs).toEqual([2, 1, 2, 1]);
  expect(failures.map(({ signature }) => /'(one|other)'/.exec(signature.shape)[1])).toEqual([
    'one',
    'one',
    'other',
    'other',
  ]);
  expect([...replays.traces.keys()].map(({ seed }) => seed)).toEqual(['0', '2']);

  const { signature, plan } = failures[0];
  const smaller = { seed: '0', candidate: { signature }, options: { callSites: true } };
  const tried = (scenario) =>
    attempt({ count: 1, run: runRequest }, { ...smaller, scenario }, plan);
  expect(await tried(one)).not.toBeNull();
  expect(await tried(other)).toBeNull();
});

it('reports a verdict without its cause before the runs that explain it', async () => {
  const said = [];
  const { record } = await runRequest(
    { scenario: one, seed: '0', locates: true, announces: true },
    (_now, _end, stage) => said.push(stage().purpose),
    (verdict) => said.push(verdict),
  );
  const [symptom, cause] = violationInWords(record.violations[0]).split(': ');
  expect(cause).toBeDefined();
  expect(said).toEqual([
    'the trial',
    `twice seed 0 violates flow-at-most-once: ${symptom}`,
    'the replay for its story',
  ]);
});

it('explains a recorded failure again only if the trial differs from it', async () => {
  const request = { scenario: one, seed: '0', locates: true };
  const { record } = await runRequest(request);
  const replayOf = async (explained) => {
    let runs = 0;
    const again = await runRequest({ ...request, explained }, () => runs++);
    expect(again.record.violations).toEqual(record.violations);
    return runs;
  };
  expect(await replayOf(record)).toBe(1);
  expect(await replayOf({ ...record, digest: 'other' })).toBe(2);
  expect(await replayOf({ ...record, toolchain: { ownFiles: { 'app.py': 'edited' } } })).toBe(2);
});

it('replays with the story of the sweep, until an edit moves its line', async () => {
  const words = (command) => [command, one, '--seed', '1', '--output-dir', folder.file('moved')];
  const code = folder.read('twice.cjs');
  await captured(...words('run'), '--no-shrink');
  const request = vi.spyOn(Workers.prototype, 'request');
  const offered = () => request.mock.calls.findLast(([, { announces }]) => announces)[1].explained;
  expect((await captured(...words('replay'))).stdout).toContain('twice.cjs:5');
  expect(offered()).toMatchObject({ verdict: 'fail' });
  expect((await captured(...words('replay'), '--verify')).stdout).toContain('verified:');
  expect(offered()).toBeUndefined();
  folder.write('twice.cjs', `\n${code}`);
  const { stdout } = await captured(...words('replay'));
  folder.write('twice.cjs', code);
  expect(stdout).toMatch(/twice\.cjs:6.*This run matches/s);
  expect(offered()).toBeUndefined();
  request.mockRestore();
});

it('drops the note of a story once a file that the story quotes is edited', () => {
  const results = { folder: folder.file('noted'), code: 'the same' };
  mkdirSync(results.folder);
  const site = { file: folder.write('handler.js', 'commit();'), line: 1 };
  folder.write('noted/plan.json', '{}');
  folder.write('noted/result.json', JSON.stringify({ violations: [{ evidence: [{ site }] }] }));
  saveNote(results, 'explained', {});
  expect(currentNote(results, 'explained')).toEqual({});
  folder.write('handler.js', '\ncommit();');
  expect(currentNote(results, 'explained')).toBeNull();
});

it('names the verdict of a worker that is lost while it explains it', async () => {
  const spy = vi.spyOn(WorkerProcess.prototype, 'request').mockImplementation(async (...given) => {
    given.at(-1)({ virtualUs: 0, progress: 'it fails' });
    throw new Error('lost');
  });
  const workers = new Workers(1, { showsProgress: true });
  await expect(workers.run({ seed: '5' })).rejects.toThrow('lost (it had found that it fails)');
  expect(workers.unreported).toEqual(['it fails']);
  spy.mockRestore();
  workers.kill();
});

it('writes one page for a failure, and leaves no trace behind', async () => {
  const { stdout } = await folder.ordeal('run', one, '--runs', '2', '-j', '1');
  expect(stdout.match(/^report: .*/gm)).toEqual(['report: reports/twice/1/replay/report.html']);
  expect(folder.read('reports/twice/1/replay/report.html')).toContain('twice.cjs:5');
  expect(readdirSync(folder.file('reports/twice/1'))).not.toContain('.trace.jsonl');
});

it('runs only the first trial if the process is older than the budget', async () => {
  const late = (command) =>
    capturedAfter(2_000, folder.named([command, 'unhealed', '--budget', '1s', '-j', '1']));
  expect((await late('hunt')).stdout).toContain('\n1 trials within the time limit');
  const { code, stdout } = await late('run');
  expect(code).toBe(1);
  for (const text of [
    'was not replayed within the budget',
    '0 passed, 1 did not',
    'not shrunk',
    'no time for the report',
  ])
    expect(stdout).toContain(text);
});

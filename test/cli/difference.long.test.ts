import { readdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { examineTwice } from '../../src/sweep/shrink/examine-twice.ts';
import { runRequest } from '../../src/sweep/trial/run-request.ts';
import { ScenarioFolder } from './scenario-folder.ts';

const folder = new ScenarioFolder();
afterAll(() => folder.remove());

/** Writes a scenario with one timer. `delay` is an expression that is added to the timer's time. */
const fickle = (name, base, delay) =>
  folder.write(
    `${name}.ts`,
    `let trials = 0;
    const program = (host, { report }) => {
      report('started');
      host.timers.after(1_000_000 + ${delay}, () => host.log('info', 'late'));
      return { stop: () => host.exit(0, 'done') };
    };
    export default { ...${folder.fieldsOf(base).replace(base, name)}, machines: { odd: { program } } };`,
  );

const keptIn = (text) => /Both runs are kept in (\S+)/.exec(text)[1];
const files = ['events.bin', 'history.jsonl.gz', 'plan.json', 'result.json'];

it("keeps both runs and names the first differing event if a report's replay differs", async () => {
  const file = fickle('paged', 'unhealed', '100_000 / ++trials');
  const { stderr } = await folder.ordeal('run', file, '--seed', '2', '-j1', '--no-shrink');
  expect(stderr).toMatch(/differs is number (\d+)\. In the replay it is:\n +\1\t[\d.]+\todd\t/);
  const evidence = keptIn(stderr);
  expect(readdirSync(folder.file(evidence, 'first'))).toEqual(files);
  expect(readdirSync(folder.file(evidence, 'second'))).toEqual([...files, 'trace.jsonl']);
  const digestOf = (run) => JSON.parse(folder.read(evidence, run, 'plan.json')).digest;
  expect(evidence).toContain(`difference-${digestOf('first')}-${digestOf('second')}`);
});

it('names the first differing event of a replay, and none for an equal replay', async () => {
  const ordeal = (command, delay, ...more) =>
    folder.ordeal(command, fickle('edited', 'calm', delay), '--seed', '2', ...more);
  await ordeal('run', 100_000, '--keep', 'all');
  expect((await ordeal('replay', 100_000)).stdout).not.toContain('differs');
  expect((await ordeal('replay', 0)).stdout).toMatch(/that differs is number \d+.*\n.*\todd\t/);
});

it('keeps both runs of a passing seed that differs under --verify', async () => {
  const file = fickle('verified', 'calm', 'process.pid % 100_000');
  const { code, stdout } = await folder.ordeal('run', file, '--seed', '2', '--verify');
  expect(code).toBe(3);
  for (const run of ['first', 'second'])
    expect(readdirSync(folder.file(keptIn(stdout), run))).toEqual(files);
  expect(readdirSync(folder.file('reports')).filter((one) => /digests/.test(one))).toEqual([]);
});

it('does not call a trial with a gap nondeterministic', async () => {
  const file = folder.write(
    'gap.ts',
    `export default { ...${folder.fieldsOf('calm').replace('calm', 'gap')}, faults: { script: [{ kind: 'crash', target: 'previous target', durationMs: 100 }] } };`,
  );
  const { code, stdout } = await folder.ordeal('run', file, '--seed=2', '--verify');
  expect([code, stdout]).toEqual([2, expect.stringContaining('0 differences')]);
});

it("keeps both runs of a shrink's smallest plan if they differ", async () => {
  let [previous, latencyUs] = [Promise.resolve(), 300];
  const run = (request) => {
    const scenario = {
      ...JSON.parse(folder.fieldsOf('calm')),
      network: { latencyUs: latencyUs++ },
    };
    previous = previous.then(() => runRequest({ ...request, scenario }));
    return previous;
  };
  const error = await examineTwice({ run }, { seed: '1', plan: null }).catch(String);
  expect(error).toMatch(/The first event that differs is number \d+/);
  expect(readdirSync(`${keptIn(error)}/first`)).toEqual(files);
  rmSync(dirname(keptIn(error)), { recursive: true });
});

/** Each test edits a real failure, so that it seems to come from the other architecture. */
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { architecture } from '../../src/processes/virtual/architecture.ts';
import { ScenarioFolder } from '../cli/scenario-folder.ts';
import { hasSupervisor } from './kit.ts';

const other = architecture() === 'arm64' ? 'x86-64' : 'arm64';
const folder = new ScenarioFolder();
const trial = 'reports/window/1';

/** A SIGTERM after this many requests leaves a file that makes every later start fail. */
const breaksAfter = (requests) =>
  folder.write(
    'service.cjs',
    `let count = 0;
    require('http').createServer((_, response) => response.end(String(count++))).listen(8080);
    process.on('SIGTERM', () => {
      console.log(count + ' requests');
      if (count >= ${requests}) require('fs').writeFileSync('broken', '');
      process.exit(0);
    });`,
  );

// A regression would not try a plan with four faults at other moments.
const pause = (atMs) => ({ kind: 'pause', target: 'one', atMs, durationMs: 1 });
const restart = { kind: 'restart', target: 'one', atMs: 500, durationMs: 100 };
// A broken service is restarted many times, and a shell starts far sooner than Node.
const command = ['sh', '-c', '[ ! -e broken ] && exec node service.cjs'];
const scenario = {
  name: 'window',
  description: 'A service does not survive a late restart.',
  cluster: false,
  acceptGaps: ['loss-not-checked'],
  phases: { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 },
  faults: { script: [pause(100), pause(200), pause(300), restart] },
  machines: { one: { command, catchUpWithinMs: 5_000 } },
};

const json = (path) => JSON.parse(folder.read(path));
function moveToOther(path) {
  const stored = json(path);
  if (stored.digest) stored.digest = '0'.repeat(stored.digest.length);
  for (const { toolchain } of [stored, ...(stored.runs ?? [])])
    if (toolchain) Object.assign(toolchain, { architecture: other, files: { node: 'other' } });
  folder.write(path, JSON.stringify(stored));
}
const replay = (...more) => folder.ordeal('replay', 'window.ts', '--seed', '1', ...more);
const planIn = ({ stdout }) => /--plan (\S+)/.exec(stdout)[1];

describe.runIf(hasSupervisor())('a failure from another architecture', () => {
  let stored = '';
  beforeAll(async () => {
    breaksAfter(0);
    const load = "[{ http: 'http://one:8080/', perSecond: 20, request: () => ({}) }]";
    folder.write('window.ts', `export default { ...${JSON.stringify(scenario)}, load: ${load} };`);
    const { stdout } = await folder.ordeal('run', 'window.ts', '--runs', '1', '--no-shrink');
    stored = /--plan (\S*store\S*)/.exec(stdout)[1];
    expect(json(`${trial}/result.json`).toolchain.architecture).toBe(architecture());
    const names = readdirSync(folder.file('reports'), { recursive: true });
    for (const name of names) if (name.endsWith('.json')) moveToOther(`reports/${name}`);
    cpSync(folder.file('reports'), folder.file('saved'), { recursive: true });
  }, 120_000);
  beforeEach(() => {
    rmSync(folder.file('reports'), { recursive: true });
    cpSync(folder.file('saved'), folder.file('reports'), { recursive: true });
  });
  afterAll(() => folder.remove());

  it('recurs with its saved plan', async () => {
    breaksAfter(0);
    const { code, stdout } = await replay('--plan', stored);
    expect(stdout).toContain('The digests of real processes differ between architectures.');
    expect(stdout).toContain(`The failure from ${other} recurred with its plan.`);
    expect(code).toBe(1);
  });

  it('is found at a nearby moment, with a plan that replays exactly', async () => {
    const [, requests] = /(\d+) requests"/.exec(folder.read(`${trial}/result.json`));
    breaksAfter(Number(requests) + 10);
    const found = await replay();
    expect(found.stdout).toContain(`The failure from ${other} recurred at a nearby moment.`);
    expect(found.code).toBe(1);
    const { digest, recorded } = json(`${trial}/replay/result.json`);
    expect(recorded.matches).toBe(true);
    const again = await replay('--plan', planIn(found));
    expect(again.stdout).toContain('This run matches');
    expect(again.stdout).toContain(digest);
    expect(again.code).toBe(1);
  });

  it('is inconclusive if it does not recur', async () => {
    breaksAfter(1_000);
    const ended = await replay('--verify');
    expect(ended.stdout).toMatch(/did not recur with its plan, or in \d trials at nearby moments/);
    expect(ended.stdout).toContain(`Replay it on ${other}`);
    expect(ended.stdout).not.toMatch(/fixed|pass|another version|first event/);
    expect(planIn(ended)).toBe(`${trial}/plan.json`);
    expect(ended.code).toBe(2);
    expect(json(`${trial}/replay/result.json`)).toMatchObject({
      verdict: 'inconclusive',
      recorded: { matches: false },
    });
    expect((await folder.ordeal('shrink', `${trial}/replay`)).code).toBe(2);
  });

  it('stays inconclusive with the plan that a replay kept in another folder', async () => {
    breaksAfter(1_000);
    expect((await replay('--plan', stored, '--output-dir', 'elsewhere')).code).toBe(2);
    const kept = ['--plan', 'elsewhere/window/1/replay/plan.json', '--output-dir', 'elsewhere'];
    expect((await replay(...kept)).code).toBe(2);
  });

  it('is shrunk to a plan of this architecture, which passes after a fix', async () => {
    breaksAfter(0);
    const plan = planIn(await folder.ordeal('shrink', trial));
    expect((await replay('--plan', plan)).stdout).not.toContain(other);
    breaksAfter(1_000);
    expect((await replay('--plan', plan)).code).toBe(0);
  });

  it.each(['shrink', 'explain'])('is inconclusive for %s if its plan passes', async (command) => {
    breaksAfter(1_000);
    const { code, stdout } = await folder.ordeal(command, trial);
    expect(stdout).toContain(`replay window.ts --seed 1 --plan ${trial}/plan.json`);
    expect(code).toBe(2);
  });

  it('is not fixed for a sweep, and not nondeterministic for a report', async () => {
    breaksAfter(1_000);
    const { code, stdout } = await folder.ordeal('report');
    expect(stdout).toContain(`It gets no page, because it ran on ${other}`);
    expect(code).toBe(0);
    expect((await folder.ordeal('run', 'window.ts', '--runs', '1')).stdout).toMatch(
      new RegExp(`no longer reached .*the architecture is ${architecture()}, and was ${other}\\)`),
    );
  });
});

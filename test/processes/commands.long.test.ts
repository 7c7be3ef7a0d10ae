import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { trial } from '../../src/index.ts';
import { Ports } from '../../src/processes/ports.ts';
import { ScenarioFolder } from '../cli/scenario-folder.ts';
import { billing, hasSupervisor, node, phases } from './kit.ts';

let folder: ScenarioFolder;
beforeEach(() => {
  folder = new ScenarioFolder();
  folder.write('notes', '');
});
afterEach(() => folder.remove());

function family({ script = [], file = 'family.ts', ...machine } = {}) {
  const env = { NOTES: folder.file('notes') };
  const api = { command: node('family.mjs'), env, hostFiles: true, realTime: true, ...machine };
  const scenario = {
    name: 'family',
    description: 'A server responds.',
    cluster: false,
    complete: false,
    phases,
    machines: { api },
    load: [{ http: 'http://api:3000', perSecond: 2 }],
    faults: { script: script.map((one) => ({ target: 'api', atMs: 0, ...one })) },
  };
  if (script.length > 0) scenario.phases = { ...phases, chaosMs: script[0].durationMs + 500 };
  return [folder.write(file, `export default ${JSON.stringify(scenario)};`), '--seed', '1'];
}

const notes = () => folder.read('notes').split('\n').filter(Boolean).map(JSON.parse);

/** The state and the parent of a process that has not ended. */
const statusOf = (pid) =>
  new RegExp(`^ *${pid} +([^Z ])\\S* +(\\d+)`, 'm')
    .exec(execFileSync('ps', ['-Ao', 'pid,stat,ppid']))
    ?.slice(1);

/** The host's ids of the trial's processes. They have others in their namespace. */
const pids = () =>
  String(execFileSync('ps', ['axeww', '-o', 'pid,args'], { maxBuffer: 1 << 26 }))
    .split('\n')
    .filter((line) => line.includes(`NOTES=${folder.file('notes')}`))
    .map((line) => Number.parseInt(line, 10));

const leftOver = () => [
  ...pids(),
  ...notes()
    .map(({ env }) => env.ORDEAL_TRIAL)
    .filter(existsSync),
];

it("runs in the scenario's project, without a shell or the shell's settings", async () => {
  vi.stubEnv('DATABASE_URL', 'production');
  mkdirSync(folder.file('project'));
  folder.write('project/package.json', '{}');
  const args = ['$HOME; *', '{{port2}}'];
  const script = [{ kind: 'crash', durationMs: 100 }];
  const { code } = await folder.ordeal(
    'run',
    ...family({ file: 'project/family.ts', args, script }),
  );
  const [first, second] = notes();
  expect([code, first.env.DATABASE_URL, second.env.PORT]).toEqual([0, undefined, first.env.PORT]);
  expect(first.argv.slice(2)).toEqual(['$HOME; *', expect.stringMatching(/^\d+$/)]);
  expect(first.cwd).toBe(realpathSync(folder.file('project')));
  expect(JSON.parse(folder.read('reports/latest/results.json')).runs[0].realTime).toBe(true);
  expect(leftOver()).toEqual([]);
});

it.each(['Ctrl-C', 'a killed worker'])('leaves no paused process after %s', async (how) => {
  const run = folder.start('run', ...family({ script: [{ kind: 'pause', durationMs: 300_000 }] }));
  const states = () =>
    pids()
      .map((pid) => statusOf(pid)?.[0])
      .sort()
      .join('');
  await expect.poll(states, { interval: 500 }).toMatch(/^STT+$/);
  const worker = pids()
    .map((pid) => Number(statusOf(pid)[1]))
    .find((one) => !pids().includes(one));
  if (how === 'Ctrl-C') run.process.kill('SIGINT');
  else process.kill(worker, 'SIGKILL');
  expect((await run.ended).code).not.toBe(0);
  await expect.poll(leftOver).toEqual([]);
});

it.runIf(hasSupervisor()).each(['Ctrl-C', 'a killed worker'])(
  'leaves no supervised process after %s',
  async (how) => {
    const mark = `mark-${process.pid}`;
    const command = [
      'sh',
      '-c',
      `setsid sh -c 'sleep 999; :' ${mark} & sleep 1; while :; do :; done`,
    ];
    const run = folder.start('run', ...family({ command, realTime: false }));
    const marked = () =>
      String(execFileSync('ps', ['-Awwo', 'pid,args']))
        .split('\n')
        .filter((line) => line.includes(mark));
    await expect.poll(() => marked().length).toBe(2);
    const parentOf = (pid) => Number(statusOf(pid)[1]);
    const first = Number.parseInt(
      marked().find((line) => line.includes('&')),
      10,
    );
    if (how === 'Ctrl-C') run.process.kill('SIGINT');
    else process.kill(parentOf(parentOf(parentOf(first))), 'SIGKILL');
    expect((await run.ended).code).not.toBe(0);
    await expect.poll(marked).toEqual([]);
  },
);

it('reports a failure, and says whether it recurs', async () => {
  const failing = family({ command: ['node', '-e', 'console.log("no <token>"); process.exit(3)'] });
  expect((await folder.ordeal('run', ...failing)).stdout).toMatch(/service-runs.*\| no <token>/s);
  const page = folder.read('reports/family/1/replay/report.html');
  expect(page).toContain('<code>no &lt;token&gt;</code>');
  expect((await folder.ordeal('report', '--output-dir', 'other')).stderr).toContain('other: no');
  await folder.ordeal('report');
  expect(folder.read('reports/family/1/replay/report.html')).toBe(page);
  const plan = ['--plan', 'reports/family/1/plan.json'];
  expect((await folder.ordeal('replay', ...failing, ...plan)).stdout).toContain('json recurred');
  expect((await folder.ordeal('replay', ...family(), ...plan)).stdout).toContain('did not recur');

  const machines = { api: { command: ['touch', folder.file('ran')] } };
  folder.write('plan.json', JSON.stringify({ ...JSON.parse(folder.read(plan[1])), machines }));
  const { code, stderr } = await folder.ordeal('replay', ...family(), '--plan', 'plan.json');
  expect([code, existsSync(folder.file('ran'))]).toEqual([64, false]);
  expect(stderr).toContain('machines');
});

it.each([
  ['"no-such-program" is not on the PATH', ['run'], { command: ['no-such-program'] }],
  ['does not replay exactly', ['run', '--verify'], {}],
  ['explain compares exact replays', ['explain'], {}],
])('starts nothing: %s', async (message, words, machine) => {
  const { code, stderr } = await folder.ordeal(...words, ...family(machine));
  expect([code, stderr, notes()]).toEqual([64, expect.stringContaining(message), []]);
});

it('writes the scenario of a command', async () => {
  expect((await folder.ordeal('init', '--command', 'make && ./app')).stderr).toContain('no shell');
  const { stdout } = await folder.ordeal('init', '--command', `node "${node('billing.mjs')[1]}"`);
  expect(stdout).toContain('Each is isolated');
  const text = folder.read('scenarios/service.ts');
  expect(text).toMatch(/command: \['node', .*topic: 'orders'.*\n +to: 'payments'/s);
  expect(text).not.toContain('9092');
});

// In this file, because `init` uses the same port.
it('tries localhost:9092 for a service that reaches no broker', async ({ skip }) => {
  const ports = new Ports();
  onTestFinished(() => ports.close());
  skip((await ports.listen(9092)) === null, 'another program has port 9092');
  const given = billing({ realNetwork: true, env: { FIXED: '9092' } });
  expect((await trial(given)).result.reason).toContain('port 9092 is taken');
  await ports.close();
  const { result } = await trial(given);
  expect(result).toMatchObject({ verdict: 'pass', standIns: [{ name: 'localhost:9092' }] });
});

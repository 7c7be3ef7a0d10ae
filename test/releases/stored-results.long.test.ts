/**
 * Opens the results that each release wrote. `fixtures/released/<commit>/results` is the output of
 * that commit for `ordeal run --seed 1` on three files of `fixtures/released/scenarios`, with
 * `--keep all --no-shrink` where those flags exist, and in strict mode.
 * The replay folders and the store were removed. `4de89456` has the output of `run --strict` for
 * `renamed.ts`, written with the fault names of that release, and muted afterwards.
 */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { readPlan, trial } from 'ordeal';
import { afterEach, describe, expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { captured } from '../cli/captured.ts';
import { keepWorkersWarm } from '../cli/warm-workers.ts';
import slowHeal from '../fixtures/released/scenarios/slow-heal.ts';

keepWorkersWarm();

const fixtures = join(import.meta.dirname, '../fixtures/released');
const home = process.cwd();
const failed = 'reports/slow-heal/1';
const text = (path: string): string => readFileSync(path, 'utf8');
const json = (path: string) => JSON.parse(text(path));
const edit = (path: string, fields: object): void =>
  writeFileSync(path, JSON.stringify({ ...json(path), ...fields }));

function enterProject(commit: string): void {
  process.chdir(mkdtempSync(join(tmpdir(), 'ordeal-released-')));
  cpSync(join(fixtures, 'scenarios'), 'scenarios', { recursive: true });
  cpSync(join(fixtures, commit, 'results'), 'reports', { recursive: true });
}

afterEach(() => {
  const project = process.cwd();
  process.chdir(home);
  if (project !== home) rmSync(project, { recursive: true, force: true });
});

describe.each(['2ca8315d', '2ca0dccc', 'c3e5548e', '7b1d7bca', '29b77c07', 'aa27e856', '6bb45ef1'])(
  'the results of %s',
  (commit) => {
    it('give a report with every recorded failure, and stay unchanged', async () => {
      enterProject(commit);
      const before = text('reports/latest/results.json');
      const { code, stdout, stderr } = await captured('report', 'reports');
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
      const { runs } = JSON.parse(before);
      for (const { scenario } of runs)
        expect(text('reports/latest/index.html')).toContain(scenario);
      if (commit === '2ca8315d') {
        for (const line of runs[0].violations[0].evidence) expect(stdout).toContain(line);
        expect(stdout).toContain(runs[2].violations[0].message);
        expect(stdout).toContain(runs[2].faults[0].effect);
      } else if (commit === '6bb45ef1') {
        // `report` writes the page only if this release gives the recorded digest.
        for (const scenario of ['slow-heal', 'small-loss'])
          expect(stdout).toMatch(
            new RegExp(`reports/${scenario}/1/replay/report.html|report reports/${scenario}/1\n`),
          );
      } else {
        // Brokers list more APIs since then, so no seed has the same digest.
        const failures = runs.filter((one) => one.violations.length > 0);
        expect(failures).not.toEqual([]);
        for (const { digest, violations } of failures) {
          // The end of one message was reworded after 2ca0dccc.
          expect(stdout).toContain(violations[0].message.replace(', which nobody ever read', ''));
          expect(stdout).toContain(`digest ${digest}`);
        }
        expect(stdout).toContain('This is the recorded result');
      }
      expect(text('reports/latest/results.json')).toBe(before);
    });

    it('have a plan that the library runs, read or merely parsed', async () => {
      const file = join(fixtures, commit, 'results/slow-heal/1/plan.json');
      const { result, plan } = await trial(slowHeal, { plan: json(file) });
      expect(plan).toEqual(readPlan(file));
      expect(result).toMatchObject({ verdict: 'fail', violations: [{ property: 'converges' }] });
    });

    it('have a history that exports every send', async () => {
      const folder = join(fixtures, commit, 'results/small-loss/1');
      const { stdout } = await captured('trace', `${folder}/history.jsonl.gz`, '--to', 'edn');
      const { produced } = json(`${folder}/result.json`).operations;
      expect(stdout.match(/:type :invoke.*:f :send/g)).toHaveLength(produced);
    });
  },
);

it.each(['2ca8315d', '6bb45ef1'])(
  'shrinks a result of %s to a plan that fails without its scenario',
  async (commit) => {
    enterProject(commit);
    const { code } = await captured('shrink', failed, '--runs', '1', '-j', '1');
    expect(code).toBe(0);
    const plan = json(`${failed}/plan.min.json`);
    expect(plan).toMatchObject({
      version: 6,
      ordealVersion: manifest.version,
      faults: [{ kind: 'crash' }],
    });
    const { result } = await trial({ name: 'kept', description: 'A regression file.', plan });
    expect(result).toMatchObject({ verdict: 'fail', digest: plan.digest });
  },
);

describe('a failure of 0.10.0 whose property has been renamed', () => {
  function enter() {
    process.chdir(mkdtempSync(join(tmpdir(), 'ordeal-released-')));
    for (const folder of ['scenarios', '4de89456/reports', '4de89456/blobs'])
      cpSync(join(fixtures, folder), basename(folder), { recursive: true });
  }
  const id = 'prompt-when-calm-55af7d';

  it('keeps its id and its mute', async () => {
    enter();
    const { code, stdout } = await captured('run', 'scenarios/renamed.ts', '--seed', '1');
    expect(code, stdout).toBe(0);
    expect(json('reports/latest/results.json').failures).toMatchObject([{ id, status: 'muted' }]);
  });

  it("has today's names when its blob is merged", async () => {
    enter();
    await captured('report', '--merge', 'blobs', '--output-dir', 'merged');
    expect(json('merged/latest/results.json').runs).toMatchObject([
      {
        injections: { 'lost-response': { planned: 1 } },
        violations: [{ property: 'low-latency-after-recovery' }],
      },
    ]);
  });

  it('replays from its plan, to a page with the story of its custom fault', async () => {
    enter();
    const words = ['scenarios/renamed.ts', '--seed', '1', '--plan', 'reports/renamed/1/plan.json'];
    const { code, stdout, stderr } = await captured('replay', ...words);
    expect([code, stdout], stderr).toEqual([1, expect.stringContaining('low-latency-after')]);
    expect(text('reports/renamed/1/replay/report.html')).toContain('The link from p1 to b2');
  });
});

it('prints a shell command that writes the page of an older failure', async () => {
  enterProject('aa27e856');
  const folder = "Ann's old $reports";
  renameSync('reports', folder);
  mkdirSync('node_modules/.bin', { recursive: true });
  symlinkSync(join(home, 'bin/ordeal.js'), 'node_modules/.bin/ordeal');
  const { stdout } = await captured('report', folder);
  const page = join(folder, 'slow-heal/1/replay/report.html');
  expect(existsSync(page)).toBe(false);
  const [, command] = /^For a page [^:]+: (.*slow-heal.*)$/m.exec(stdout)!;
  const env = { ...process.env, npm_config_offline: 'true' };
  const { status, stderr } = spawnSync(command!, { shell: true, encoding: 'utf8', env });
  expect(status, stderr).toBe(0);
  expect(text(page)).toContain('converges');
});

describe('a replay', () => {
  const replay = (folder: string) =>
    captured('replay', 'scenarios/slow-heal.ts', '--seed', '1', '--plan', `${folder}/plan.json`);

  it('says whether it repeats the recorded run, and why not', async () => {
    enterProject('2ca8315d');
    const again = `${failed}/replay`;
    const old = await captured('report', failed);
    expect(old.stdout).toMatch(/This run differs .* Ordeal 0\.1\.0 recorded it/);
    expect(old.stdout).toContain(json(`${failed}/result.json`).violations[0].message);
    const first = json(`${again}/result.json`);
    const header = { ordealVersion: manifest.version, digest: first.digest };
    expect(first).toMatchObject({
      ...header,
      version: 4,
      recorded: { matches: false, digest: json(`${failed}/result.json`).digest },
    });
    expect(json(`${again}/plan.json`)).toMatchObject({ ...header, version: 6 });
    expect(gunzipSync(readFileSync(`${again}/history.jsonl.gz`)).toString()).toMatch(
      /^{"type":"history","version":3}\n/,
    );

    cpSync(`${again}/plan.json`, 'plan.json');
    expect((await replay('.')).stdout).toContain('This run matches the one recorded');

    const file = 'scenarios/slow-heal.ts';
    writeFileSync(file, text(file).replace('warmUpMs: 1_000', 'warmUpMs: 3_000'));
    expect((await replay('.')).stdout).toMatch(/This run differs .* version of Ordeal is the same/);
    expect(json(`${again}/result.json`).recorded.matches).toBe(false);
  });
});

describe('a file of a newer format', () => {
  const refusal = {
    code: 64,
    stderr: expect.stringMatching(/version 9, .* up to \d\. Upgrade/),
  };
  const files = () => readdirSync('.', { recursive: true }).sort();

  it.each([
    ['reports/latest/results.json', { formatVersion: 9 }, ['report', 'reports']],
    [`${failed}/result.json`, { version: 9 }, ['report', failed]],
    [`${failed}/result.json`, { version: 9 }, ['shrink', failed]],
    [`${failed}/result.json`, { version: 9 }, ['explain', failed]],
    [`${failed}/plan.json`, { version: 9, more: 1 }, ['report', failed]],
  ])('is refused and nothing is written: %s %o in %o', async (file, fields, words) => {
    enterProject('2ca0dccc');
    edit(file, fields);
    const before = files();
    expect(await captured(...words)).toMatchObject(refusal);
    expect(files()).toEqual(before);
  });

  it('is refused as a history', async () => {
    enterProject('2ca0dccc');
    writeFileSync('history.jsonl.gz', gzipSync('{"type":"history","version":9}\n'));
    expect(await captured('trace', 'history.jsonl.gz', '--to', 'edn')).toMatchObject(refusal);
  });

  it('is refused by the library', async () => {
    const plan = { ...json(join(fixtures, '2ca0dccc/results/slow-heal/1/plan.json')), version: 9 };
    await expect(trial(slowHeal, { plan })).rejects.toThrow('Upgrade Ordeal');
    await expect(trial({ ...slowHeal, plan })).rejects.toThrow('Upgrade Ordeal');
  });
});

it.each([
  [`${failed}/plan.json`, 32, failed],
  [`${failed}/result.json`, 64, failed],
  ['reports/latest/results.json', 256, 'reports'],
])('refuses %s past %i MiB', async (file, limit, folder) => {
  enterProject('2ca0dccc');
  truncateSync(file, limit * 1024 * 1024 + 1);
  expect(await captured('report', folder)).toMatchObject({
    code: 64,
    stderr: expect.stringContaining(`larger than the limit of ${limit} MiB`),
  });
});

it('shows the failures of format 1 whose scenario file is elsewhere', async () => {
  enterProject('2ca8315d');
  rmSync('scenarios', { recursive: true });
  expect(await captured('report', 'reports')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('b2 has not registered'),
  });
  expect((await captured('shrink', failed)).stderr).toContain('ordeal replay <scenario file>');
});

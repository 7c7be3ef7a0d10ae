// @slowest
/** Upgrades each release's project to this checkout. `projects/record.ts` wrote what to expect. */
import { cpSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { mongodb } from 'ordeal/mongodb';
import { mysql } from 'ordeal/mysql';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lacks } from '../dependencies/lock-step/kit.ts';
import { fixtures, type Outcome, Project, releases, verdictOf } from './projects/project.ts';

const root = resolve(import.meta.dirname, '../..');
const noServers = { ORDEAL_MONGOD: 'none', ORDEAL_MYSQLD: 'none' };

function upgraded(commit: string): Project {
  const project = new Project(commit, root, join(root, 'node_modules'));
  onTestFinished(() => project.remove());
  const stored = join(fixtures, commit, 'project-reports');
  cpSync(stored, join(project.path, 'reports'), { recursive: true });
  return project;
}

describe.each(releases)('the project of %s', (commit) => {
  const recorded: Outcome = JSON.parse(
    readFileSync(join(fixtures, commit, 'outcome.json'), 'utf8'),
  );
  const scenarios = Object.keys(recorded.verdicts);
  const failing = scenarios.filter((name) => recorded.verdicts[name] !== 'pass');
  // Each release has its own version of notes. One release also covers each kind of machine.
  const swept = commit === '29b77c07' ? failing : ['simulated-loss'];
  const lacksServer = swept.includes('databases-loss') && [mongodb(), mysql()].some(lacks);

  it.skipIf(lacksServer)('keeps the ids of its failures, whose stored plans still fail', () => {
    const { output, failures } = upgraded(commit).run(swept, '--keep', 'none');
    expect(failures, output).toHaveLength(swept.length);
    for (const id of failures) expect(output).toContain(`still fails  ${id}`);
    expect(recorded.failures, output).toEqual(expect.arrayContaining(failures));
  });

  const real = failing.filter((name) => name !== 'simulated-loss');
  it.each(real)('replays the stored plan of %s without a database server', (name) => {
    const [project, folder] = [upgraded(commit), `reports/${name}/1`];
    const words = [`scenarios/${name}.mjs`, '--seed', '1', '--plan', `${folder}/plan.json`];
    const { status, stdout, stderr } = project.ordeal(['replay', ...words], noServers);
    expect(status, stdout + stderr).toBe(1);
    expect(verdictOf(project.read(`${folder}/replay/result.json`))).toBe(recorded.verdicts[name]);
    expect(stdout).toContain('order-3');
  });

  it('lists its stored failures', () => {
    const { stdout } = upgraded(commit).ordeal(['triage']);
    expect(recorded.failures.length).toBeGreaterThan(0);
    for (const id of recorded.failures) expect(stdout).toContain(id);
  });
});

it("replays 0.7.0's MySQL responses with lock timeouts, GET_LOCK and KILL without a server", () => {
  const plan = join(fixtures, '29b77c07/locks-loss/plan.json');
  const words = ['replay', 'scenarios/locks-loss.mjs', '--seed', '1', '--plan', plan];
  const { status, stdout, stderr } = upgraded('29b77c07').ordeal(words, noServers);
  expect([status, stdout], stderr).toEqual([1, expect.stringContaining('order-3 never reached')]);
});

it("replays 0.9.0's plan in which a power loss removes a file whose directory was not synced", () => {
  const plan = join(fixtures, '6bb45ef1/unsynced-directory/plan.json');
  const words = ['replay', 'scenarios/unsynced-directory.mjs', '--seed', '1', '--plan', plan];
  const { status, stdout, stderr } = upgraded('6bb45ef1').ordeal(words);
  expect([status, stdout], stderr).toEqual([1, expect.stringMatching(/order-\d+ never reached/)]);
  expect(stdout).toMatch(/directory-not-synced.*With fileSystem: 'posix'/);
});

it("passes the seed of that plan on today's disk", () => {
  const words = ['replay', 'scenarios/unsynced-directory.mjs', '--seed', '1'];
  const { status, stdout } = upgraded('6bb45ef1').ordeal(words);
  expect(status, stdout).toBe(0);
});

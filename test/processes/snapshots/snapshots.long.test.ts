import { execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { trial } from '../../../src/index.ts';
import { findProgram } from '../../../src/processes/launch.ts';
import { githubReporter } from '../../../src/report/github.ts';
import { junitReporter } from '../../../src/report/junit.ts';
import { snapshotLines } from '../../../src/report/snapshots.ts';
import { anyScenario } from '../../../src/sweep/systems.ts';
import { runAnyTrial } from '../../../src/sweep/trial/any-trial.ts';
import { planOfSeed } from '../../../src/trial/generate/plan.ts';
import { hasSupervisor } from '../kit.ts';
import { fault, probeScenario } from './probe.ts';

const folder = fs.mkdtempSync(join(tmpdir(), 'ordeal-snapshots-'));
const [cwd, cache] = [join(folder, 'project'), join(folder, 'cache/ordeal/snapshots')];
const images = () =>
  fs
    .readdirSync(cache)
    .map((name) => join(cache, name))
    .filter((path) => fs.statSync(path).size > 1 << 20);

async function run({ seed = '1', ...given } = {}) {
  const { scenario, seen } = probeScenario(cwd, given);
  const { result, plan } = await trial(scenario, { seed });
  const distinct = (name) => new Set(seen.map((one) => one[name])).size;
  const warned = (rule) => result.warnings?.find((one) => one.rule === rule)?.message;
  return { result, plan, seen, distinct, warned };
}

/** Runs seeds 1 and 2 with the command, behind `prefix`. Returns their digests. */
function digestsOfCommand(workers, prefix = []) {
  const [file, results] = [join(folder, 'probe.ts'), join(folder, 'results.json')];
  const source = `import { probeScenario } from '${join(import.meta.dirname, 'probe.ts')}';
    export default probeScenario('${cwd}', { snapshots: true }).scenario;`;
  fs.writeFileSync(file, source);
  const ordeal = [process.execPath, join(import.meta.dirname, '../../../bin/ordeal.js')];
  const words = ['run', file, '--runs', '2', '-j', workers, '--reporter', `json=${results}`];
  const [program, ...rest] = [...prefix, ...ordeal, ...words];
  execFileSync(program, rest, { cwd: folder });
  const { runs } = JSON.parse(fs.readFileSync(results, 'utf8'));
  expect(runs.map(({ snapshots }) => snapshots)).toEqual([true, true]);
  return Object.fromEntries(runs.map(({ seed, digest }) => [seed, digest]));
}

describe.runIf(hasSupervisor() && findProgram('javac', '/'))('a JVM with snapshots', () => {
  beforeAll(() => {
    vi.stubEnv('XDG_CACHE_HOME', join(folder, 'cache'));
    execFileSync('javac', ['-d', cwd, 'Probe.java', 'NetworkClient.java', 'KafkaConsumer.java'], {
      cwd: import.meta.dirname,
    });
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    fs.rmSync(folder, { recursive: true });
  });

  it('is restored with its files, locks, pipes and sockets, and new random values', async () => {
    const network = { latencyUs: 1_000, tailPerMille: 1_000 };
    const { result, plan, seen, distinct } = await run({ network });
    // No long delay of that network has made a start-up differ.
    expect(images().length).toBe(2);
    expect([result.verdict, plan.snapshots, seen.length]).toEqual(['pass', true, 4]);
    expect([distinct('generatedAtStart'), distinct('startedMs')]).toEqual([1, 1]);
    const generated = 'held secure drbg local splittable math uuid ofNewThread ofVirtualThread';
    for (const name of generated.split(' ')) expect(distinct(name), name).toBe(4);
    for (const one of seen) {
      const same = { note: 'cdeftrue', hasInode: 'true', isLocked: 'true', selected: '1' };
      expect(one).toMatchObject({ ...same, hasTimedOut: 'false' });
      expect(one).toMatchObject({
        preloaded: 'Decoder Fetcher KafkaConsumer',
        initialized: 'none',
      });
      expect(Math.abs(one.atMs - one.nowMs)).toBeLessThan(200);
    }
    expect(seen.slice(0, 3).map(({ temporaries }) => temporaries)).toEqual(['1', '2', '3']);
    expect(fs.statSync(cache).mode & 0o777).toBe(0o700);
  });

  it('has one digest with a cold, a warm, a damaged and an unusable cache', async () => {
    fs.rmSync(cache, { recursive: true, force: true });
    const digests = [(await run()).result.digest];
    const made = images().map((path) => [path, fs.statSync(path).ino]);
    expect(made.length).toBe(2);
    digests.push((await run()).result.digest);
    expect(images().map((path) => [path, fs.statSync(path).ino])).toEqual(made);
    for (const path of images()) fs.writeFileSync(path, 'damaged', { flag: 'r+' });
    digests.push((await run()).result.digest);
    expect(images().map((path) => String(fs.readFileSync(path).subarray(0, 7)))).not.toContain(
      'damaged',
    );
    fs.rmSync(cache, { recursive: true });
    fs.writeFileSync(cache, '');
    digests.push((await run()).result.digest);
    fs.rmSync(cache);
    expect(new Set(digests).size).toBe(1);
  });

  it('has the same digests if two workers fill a cold cache, or if its disk becomes full', () => {
    fs.rmSync(cache, { recursive: true, force: true });
    const digests = digestsOfCommand('2');
    expect(fs.readdirSync(cache).filter((name) => name.endsWith('.draft'))).toEqual([]);
    const script = 'mount -t tmpfs -o size=1m none "$0" && exec "$@"';
    expect(digestsOfCommand('1', ['unshare', '-rm', 'sh', '-c', script, cache])).toEqual(digests);
  });

  it('is inconclusive without real starts only in the merge of its shards', () => {
    const [file, blobs] = [join(folder, 'probe.ts'), join(folder, 'blobs')];
    const source = `import { probeScenario } from '${join(import.meta.dirname, 'probe.ts')}';
      export default probeScenario('${cwd}', { phases: { chaosMs: 1000, calmMs: 0 }, faults: {} }).scenario;`;
    fs.writeFileSync(file, source);
    const bin = join(import.meta.dirname, '../../../bin/ordeal.js');
    const ctrfOf = (code, ...words) => {
      const report = join(folder, 'ctrf.json');
      fs.rmSync(report, { force: true });
      const args = [bin, ...words, '--reporter', `ctrf=${report}`];
      expect(spawnSync(process.execPath, args, { cwd: folder }).status).toBe(code);
      return fs.readFileSync(report, 'utf8');
    };
    for (const index of [1, 2]) {
      const blob = join(blobs, `${index}.json`);
      const shard = ['--runs', '2', '--shard', `${index}/2`, '--reporter', `blob=${blob}`];
      expect(ctrfOf(0, 'run', file, ...shard)).not.toContain('--runs 10');
      expect(JSON.parse(fs.readFileSync(blob, 'utf8')).end).not.toHaveProperty('isShard');
    }
    expect(ctrfOf(2, 'report', '--merge', blobs)).toContain('--runs 10');
  });

  it.each([
    ['a file that an earlier process left', { features: 'journal' }, 'recovered', ['', 'x', 'xx']],
    ['a folder that it lists', { features: 'list' }, 'listed', ['0', '1', '2']],
    ['another response', { settings: (seen) => seen.length % 2 }, 'settings', ['0', '1', '0']],
  ])('starts anew for %s', async (_, given, name, expected) => {
    const [cold, warm] = [await run(given), await run(given)];
    expect(cold.seen.slice(0, 3).map((one) => one[name])).toEqual(expected);
    if (name !== 'listed') expect(cold.distinct('generatedAfterInputs')).toBeGreaterThan(1);
    expect([cold.plan.snapshots, warm.result.digest]).toEqual([true, cold.result.digest]);
  });

  it('keeps what a start-up stored through a memory mapping, also with a warm cache', async () => {
    const [cold, warm] = [await run({ features: 'map' }), await run({ features: 'map' })];
    expect([cold.seen[0].mapped, warm.seen[0].mapped]).toEqual(['hello', 'hello']);
    expect(warm.result.digest).toBe(cold.result.digest);
  });

  it('generates new values from a generator that it first uses after the start-up', async () => {
    expect((await run({ features: 'late' })).distinct('math')).toBe(4);
  });

  it('starts anew when a link leads to another file, or a build keeps size and time', async () => {
    const build = (name, text) => {
      fs.writeFileSync(join(cwd, name), text);
      fs.utimesSync(join(cwd, name), 1e9, 1e9);
    };
    const once = { features: 'link', faults: {}, phases: { chaosMs: 1_000, calmMs: 0 } };
    for (const name of ['v1', 'v2']) build(name, name);
    for (const name of ['v1', 'v2']) {
      fs.rmSync(join(cwd, 'current'), { force: true });
      fs.symlinkSync(name, join(cwd, 'current'));
      expect((await run(once)).seen[0].linked).toBe(name);
    }
    build('v2', 'v3');
    expect((await run(once)).seen[0].linked).toBe('v3');
  });

  it('sees the time of a folder from its own trial, and not from an earlier seed', async () => {
    const times = [];
    for (const seed of ['1', '2']) times.push((await run({ features: 'folder', seed })).seen);
    for (const [first, second] of times)
      expect(Math.abs(second.folderMs - first.atMs)).toBeLessThan(20);
    expect(times[0][1].folderMs).not.toBe(times[1][1].folderMs);
  });

  it('keeps the length of the warm-up, and reports that no seed used real starts', async () => {
    const phases = { warmUpMs: 5_000, chaosMs: 2_000, calmMs: 0 };
    const warmUpOf = async (snapshots) => {
      const { result, seen } = await run({
        phases,
        faults: { script: [fault('crash', 0)] },
        snapshots,
      });
      const end = { records: [{ ...result, wallMs: 1 }], failures: [], replayed: [], idle: [] };
      const reports = [junitReporter, githubReporter].map((one) => one(() => '').end(end));
      for (const report of [snapshotLines(end), ...reports])
        expect(report.includes('--runs 10')).toBe(snapshots);
      expect(snapshotLines({ ...end, isShard: true })).toBe('');
      expect(snapshotLines({ records: [{ ...result, regression: { trials: 1, held: 1 } }] })).toBe(
        '',
      );
      return result.faults[0].at - (seen[0].atMs - Date.UTC(2026, 0));
    };
    expect(Math.abs((await warmUpOf(true)) - (await warmUpOf(false)))).toBeLessThan(500);
  });

  it('starts for real if it cannot be saved, and says why', async () => {
    const { result, distinct, warned } = await run({ features: 'udp' });
    expect([result.verdict, distinct('generatedAtStart')]).toEqual(['pass', 4]);
    expect(warned('no-snapshot')).toContain('UDP');
  });

  it('starts for real if workload.script is added to a plan with snapshots', async () => {
    const { scenario, seen } = probeScenario(cwd, {
      cluster: undefined,
      topics: [{ name: 'a' }],
      workload: { producers: 1, script: [{ by: 'p1', topic: 'a', key: 1, atMs: 5 }] },
      phases: { chaosMs: 5_000, calmMs: 0 },
      faults: { script: [fault('crash', 1_000)] },
    });
    const plan = { ...planOfSeed(anyScenario(scenario), '1'), snapshots: true };
    const { result } = await trial(scenario, { plan });
    expect(new Set(seen.map(({ generatedAtStart }) => generatedAtStart)).size).toBe(2);
    expect(result.warnings.map(({ message }) => message).join()).toContain('need real starts');
  });

  it('is inconclusive if only snapshots make it fail, as with an id from the time of its start', async () => {
    const check = (seen) => new Set(seen.map(({ startedMs }) => startedMs)).size === seen.length;
    const times = [];
    const trace = { write: ({ time }) => times.push(time) };
    const scenario = anyScenario(probeScenario(cwd, { check }).scenario);
    const { result, plan } = await runAnyTrial(scenario, '1', { trace });
    expect([result.verdict, plan.snapshots]).toEqual(['inconclusive', false]);
    // The trace has only the reported run, so its time never starts again.
    expect(times.length).toBeGreaterThan(0);
    expect(times.findIndex((time, at) => time < times[at - 1])).toBe(-1);
    expect(result.reason).toContain('snapshots-differed');
  });

  it('fails with snapshots if real starts confirm the failure', async () => {
    const { result, plan, distinct } = await run({ check: (seen) => seen.length < 2 });
    expect([result.verdict, plan.snapshots]).toEqual(['fail', true]);
    // The last trial was the one with real starts.
    expect(distinct('generatedAtStart')).toBeGreaterThan(1);
  });
});

import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { shortener } from '../../../src/sweep/run/brief.ts';
import { idleKinds } from '../../../src/sweep/run/idle.ts';
import { Journal, readJournal } from '../../../src/sweep/run/journal.ts';
import { readLastFailed } from '../../../src/sweep/run/last-failed.ts';
import { countOf, requestsOf, selectionsOf } from '../../../src/sweep/run/requests.ts';
import { settingsOf } from '../../../src/sweep/run/settings.ts';
import type { TrialResponse } from '../../../src/sweep/trial/request.ts';
import { failed, passed } from '../../report/records.ts';
import { captured } from '../captured.ts';

const scenarioOf = (name: string, seed: string | null = null) => ({
  ...{ asked: name, file: `${name}.ts`, name, seed, bringsCode: false, breaks: null },
  summary: 'All is calm.',
  configuration: 'abc',
  code: 'abc',
  allowed: [],
});
const [calm, storm] = [scenarioOf('calm'), scenarioOf('storm')];

function namesOf(flags: Parameters<typeof settingsOf>[0], most = 100, done = new Set<string>()) {
  const settings = settingsOf(flags);
  const names: string[] = [];
  for (const job of requestsOf(selectionsOf([calm, storm], settings), settings, done)) {
    if (names.push(`${job.name}/${job.seed}`) === most) break;
  }
  return names;
}

describe('the trials of a sweep', () => {
  it('are those of all shards together, each once', () => {
    const whole = namesOf({ runs: '10' });
    const shards = ['1/3', '2/3', '3/3'].map((shard) => namesOf({ runs: '10', shard }));
    expect(shards.flat().sort()).toEqual(whole.sort());
    expect(shards.map(({ length }) => length)).toEqual([8, 6, 6]);
  });

  it('go on seed by seed where only time ends them', () => {
    const names = namesOf({ budget: '10m', shard: '2/2' }, 4);
    expect(names).toEqual(['calm/2', 'storm/2', 'calm/4', 'storm/4']);
    expect(countOf(selectionsOf([calm], settingsOf({ budget: '10m' })))).toBeNull();
  });

  it('are as many as the budget has', () => {
    expect(namesOf({ budget: '3t' })).toEqual(['calm/1', 'storm/1', 'calm/2']);
  });

  it('leave out what a sweep that is resumed has done', () => {
    const done = new Set(['calm/1', 'storm/2']);
    expect(namesOf({ runs: '2' }, 9, done)).toEqual(['calm/2', 'storm/1']);
  });

  it('have a regression run under the seed that it failed by, unless seeds are named', () => {
    const old = [scenarioOf('old', '77')];
    const seedsBy = (flags: Parameters<typeof settingsOf>[0]) =>
      selectionsOf(old, settingsOf(flags))[0]!.seeds;
    expect(seedsBy({ runs: '5' })).toEqual(['77']);
    expect(seedsBy({ seeds: '1..2' })).toEqual(['1', '2']);
  });
});

describe('the journal of a sweep', () => {
  const result = { record: passed, failure: null } as TrialResponse;

  it('has all that was done before a kill, whatever was half written', () => {
    const folder = mkdtempSync(join(tmpdir(), 'ordeal-journal-'));
    const header = { commit: 'abc', names: ['calm'], flags: { runs: '9' }, code: { calm: 'abc' } };
    const fail = (problem: string): never => expect.fail(problem);
    const journal = new Journal(folder, { ...header, results: [] }, fail);
    journal.add(result);
    journal.add(result);
    appendFileSync(join(folder, '.unfinished.jsonl'), '{"record":{"scen');
    expect(readJournal(folder)).toEqual({ ...header, results: [result, result] });
    journal.end();
    expect(() => readJournal(folder)).toThrow('no interrupted run');
    rmSync(folder, { recursive: true });
  });

  it('stays as it is if the next one cannot be written', () => {
    const folder = mkdtempSync(join(tmpdir(), 'ordeal-journal-'));
    const header = { commit: 'abc', names: ['calm'], flags: {}, code: { calm: 'abc' } };
    const problems: string[] = [];
    const start = (more: object) =>
      new Journal(folder, { ...header, results: [], ...more }, (one) => problems.push(one));
    start({}).add(result);
    // A folder in the place of the temporary file fails the write, as a full disk does.
    mkdirSync(join(folder, `..unfinished.jsonl.${process.pid}`));
    const other = start({ names: ['other'] });
    other.add(result);
    expect(other.canResume).toBe(false);
    expect(start({ results: [result] }).canResume).toBe(true);
    expect(problems).toHaveLength(2);
    expect(readJournal(folder)).toEqual({ ...header, results: [result] });
    rmSync(folder, { recursive: true });
  });
});

describe('a folder of results that another version left', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-old-'));
  const results = join(folder, 'latest/results.json');
  afterAll(() => rmSync(folder, { recursive: true }));

  it('proves no result to be of this code', () => {
    const header = { is: 'sweep', version: '0.0.1', commit: 'abc', names: ['calm'], flags: {} };
    const line = JSON.stringify({ ...header, code: { calm: 'abc' } });
    writeFileSync(join(folder, '.unfinished.jsonl'), `${line}\n`);
    expect(readJournal(folder).code).toEqual({});
  });

  it('is reported by its fields, not by a stack', async () => {
    mkdirSync(join(folder, 'latest'));
    writeFileSync(results, '{ "version": "0.0.1", "runs": [{ "scenario": "calm" }] }');
    const told = await captured('report', folder);
    expect(told).toMatchObject({ code: 64, stderr: expect.stringContaining('not a sweep result') });
    expect(() => readLastFailed(folder)).toThrow(
      `${results}: runs.0.seed: Invalid input: expected string, received undefined; runs.0.ver`,
    );
  });
});

describe('what a sweep keeps of a result', () => {
  it('is all of a failure, and the counts of what passed after the limit', () => {
    const [lost, another, unseen] = [1, 2, 3].map((at) => ({ ...failed.violations[0]!, at }));
    const violations = [lost!, another!, { ...unseen!, property: 'unseen' as const }];
    const record = { ...failed, violations };
    const brief = shortener(record.faults.length + violations.length);
    const passed = { record: { ...record, verdict: 'pass' } } as unknown as TrialResponse;
    expect(brief(passed)).toBe(passed);
    expect(brief({ record } as unknown as TrialResponse).record).toBe(record);
    const kept = brief(passed).record;
    expect(kept).toMatchObject({ faults: [], injections: failed.injections });
    expect(new Set(kept.violations)).toEqual(new Set([lost, violations[2]]));
  });
});

describe('kinds of fault that never did anything', () => {
  const runs = (kind: string, ...effects: boolean[]) =>
    effects.map((did) => {
      const injections = { [kind]: { planned: 1, affected: 1, effective: Number(did) } };
      return { ...passed, injections };
    });
  const misses = Array.from({ length: 20 }, () => false);

  it('are named when they hit again and again, in all runs together', () => {
    const records = [...runs('clog', ...misses), ...runs('pause', true, ...misses)];
    expect(idleKinds(records)).toEqual(['clog']);
    expect(idleKinds(runs('clog', false, false))).toEqual([]);
    const skipped = { ...passed, injections: { wipe: { planned: 30, affected: 0, effective: 0 } } };
    expect([idleKinds([skipped]), idleKinds([skipped, skipped])]).toEqual([[], ['wipe']]);
  });
});

/** For every outcome of a sweep, every reporter agrees with the exit code, also after a merge. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { Tally } from '../../../src/harness/search/coverage/tally.ts';
import { outcomeOf } from '../../../src/report/outcome.ts';
import type { SweepEnd } from '../../../src/report/reporter.ts';
import { exitCodeOf } from '../../../src/sweep/exit.ts';
import { assetsFor } from '../../../src/sweep/results/pages/failure-pages.ts';
import { reporterNames } from '../../../src/sweep/results/reporter-names.ts';
import { chosenReporters, Reports } from '../../../src/sweep/results/reports.ts';
import { sorts } from '../../../src/trial/coverage/sorts.ts';
import * as records from '../../report/records.ts';
import { captured } from '../captured.ts';
import { identity } from '../merge/blobs.ts';

const { passed, failed, undecided, beyond, distinct, difference } = records;
const root = mkdtempSync(join(tmpdir(), 'ordeal-outcomes-'));
afterAll(() => rmSync(root, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

const unreached = new Tally(sorts);
unreached.add([['sometimes', 'a member rejoins', 0]]);
const known = { id: 'x-1', scenario: 'chaos', property: 'x', muted: null, reproduce: 'again' };
const muted = { ...distinct, status: 'muted', seeds: 1, mutedRuns: ['chaos/7'] } as const;
const threw = { ...undecided, reason: 'internal error: Error: the checker threw' };
const missing = { ...beyond, verdict: 'fail', violations: [], reason: 'there was none' } as const;

/** The exit code of the sweep, and that of its merged blob if it differs. */
const table: [name: string, end: Partial<SweepEnd>, code: number, merged?: number][] = [
  ['pass', {}, 0],
  ['expected violation', { records: [beyond] }, 0],
  ['unreached sometimes', { coverage: unreached.sum() }, 0],
  ['muted failure', { records: [failed], failures: [muted] }, 0],
  ['fixed failure', { replayed: [{ ...known, outcome: 'fixed' }] }, 0],
  ['violation', { records: [passed, failed], failures: [distinct] }, 1],
  ['muted and new failure', { records: [failed, { ...failed, seed: '8' }], failures: [muted] }, 1],
  ['expected violation missing', { records: [missing] }, 1],
  ['known failure', { replayed: [{ ...known, outcome: 'still fails' }] }, 1],
  ['inconclusive', { records: [passed, undecided] }, 2],
  ['nothing ran', { records: [] }, 2],
  ['bail at a muted failure', { records: [failed], failures: [muted], cut: 'enough failures' }, 2],
  [
    'fault without effect',
    {
      records: [{ ...passed, injections: { clog: { planned: 99, affected: 99, effective: 0 } } }],
      idle: ['clog'],
    },
    2,
  ],
  ['not deterministic', { differences: [difference] }, 3],
  ['checker throws', { records: [threw], problems: [{ kind: 'error', message: 'threw' }] }, 70],
  ['unwritable report', {}, 70],
  ['interrupted', { cut: 'interrupted' }, 130, 2],
];

/** Whether a person or a CI system would take the output for a pass. */
const showsPass: Record<string, (text: string) => boolean> = {
  default: isCleanText,
  verbose: isCleanText,
  dot: isCleanText,
  json: (text) => JSON.parse(text).outcome === 'pass',
  junit: (text) => text.includes('failures="0" errors="0"') && !/<(failure|error) /.test(text),
  ctrf: (text) => JSON.parse(text).results.summary.failed === 0,
  github: (text) => !text.includes('::error'),
  html: (text) => text.includes('class="badge pass"'),
  summary: (text) => text.includes('Outcome: **pass**'),
};

function isCleanText(text: string): boolean {
  const closing = text.trimEnd().split('\n\n').at(-1)!;
  return (
    /\d+ passed, (0 did not|(\d+) did not \(\2 muted\)),/.test(closing) && !/^[✗?] /m.test(closing)
  );
}

function prepare(folder: string): string[] {
  mkdirSync(folder, { recursive: true });
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  vi.stubEnv('GITHUB_STEP_SUMMARY', join(folder, 'summary.txt'));
  const fileOf = (name: string): string => (name === 'blob' ? 'blobs/1.json' : `${name}.txt`);
  return reporterNames.map((name) => `${name}=${join(folder, fileOf(name))}`);
}

function expectAgreement(folder: string, code: number): void {
  const read = (name: string): string => readFileSync(join(folder, `${name}.txt`), 'utf8');
  const shown = Object.entries(showsPass).map(([name, test]) => [name, test(read(name))]);
  expect(shown).toEqual(Object.keys(showsPass).map((name) => [name, code === 0]));
  expect(exitCodeOf[JSON.parse(read('json')).outcome as 'pass']).toBe(code);
}

describe('the reporters and the exit code', () => {
  it('are all in the table', () => {
    expect(reporterNames.filter((name) => !(name in showsPass))).toEqual(['blob']);
  });

  it.each(table)('agree: %s', async (name, part, code, mergedCode = code) => {
    const [first, second] = [join(root, name, 'run'), join(root, name, 'merge')];
    const asked = prepare(first);
    if (name === 'unwritable report') asked.push(`junit=${first}`);
    const reporters = chosenReporters(asked).filter(({ file }) => file !== null);
    const reports = new Reports(reporters, first, records.reproduce, await assetsFor(reporters));
    const given = { ...records.end, records: [passed], ...part };
    reports.begin({ ...records.start, runs: given.records.length, identity });
    for (const record of given.records) reports.record(record);
    expect(exitCodeOf[outcomeOf(reports.end(given).end)]).toBe(code);
    expectAgreement(first, code);

    const flags = prepare(second).flatMap((reporter) => ['--reporter', reporter]);
    const blobs = join(first, 'blobs');
    const merge = await captured('report', '--merge', blobs, '--output-dir', second, ...flags);
    expect(merge.code).toBe(mergedCode);
    expectAgreement(second, mergedCode);

    // `report` rebuilds the page from results.json.
    if (given.records.some(({ violations }) => violations.length > 0)) return;
    await captured('report', second);
    const page = join(second, 'latest/index.html');
    expect(existsSync(page) && showsPass.html!(readFileSync(page, 'utf8'))).toBe(mergedCode === 0);
  });
});

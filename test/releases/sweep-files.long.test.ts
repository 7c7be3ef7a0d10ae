/**
 * Blobs, journals, stores, corpora and lists of failures of earlier releases. 2ca8315d had only
 * `results.json` of these. Each release wrote its fixtures with the scenarios of `ScenarioFolder`:
 *
 *   blobs/passing   run calm.ts --runs 4 --shard i/2 --reporter blob=i.json
 *   blobs/failing   run calm.ts unhealed.ts --no-shrink --reporter blob=1.json
 *   last-failed     the results of that run
 *   store           the store of that run, after triage <id> --mute 'ticket 7'
 *   journal         run unhealed.ts --runs 2 --bail 1 --no-shrink
 *   corpus          hunt calm.ts --budget 2t --corpus corpus
 *
 * Since 29b77c07, a store is that of the run that wrote its results, muted in the same way.
 */
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { readCorpus, writeCorpus } from '../../src/sweep/hunt/corpus.ts';
import { readJournal } from '../../src/sweep/run/journal.ts';
import { filesOfFailed, readLastFailed } from '../../src/sweep/run/last-failed.ts';
import { addNote, readStore } from '../../src/sweep/triage/store.ts';
import { parsePlan } from '../../src/trial/scenario/plan.ts';
import { captured } from '../cli/captured.ts';

const fixtures = join(import.meta.dirname, '../fixtures/released');
const root = mkdtempSync(join(tmpdir(), 'ordeal-released-'));
afterAll(() => rmSync(root, { recursive: true }));

function copyOf(fixture: string, below = ''): string {
  const folder = mkdtempSync(join(root, 'copy-'));
  cpSync(join(fixtures, fixture), join(folder, below), { recursive: true });
  return folder;
}

const merge = (folder: string) =>
  captured('report', '--merge', folder, '--output-dir', `${folder}-out`);
const newer = /has format version 9, .* Upgrade Ordeal/;
const id = 'converges-f670b8';

describe('blobs of 2ca0dccc', () => {
  it('merge', async () => {
    const { code, stdout } = await merge(copyOf('2ca0dccc/blobs/passing'));
    expect([code, stdout]).toEqual([0, expect.stringContaining('4 passed, 0 did not')]);
  });

  it('show a missing and a duplicated shard by their seeds', async () => {
    const folder = copyOf('2ca0dccc/blobs/passing');
    cpSync(join(folder, '1.json'), join(folder, '2.json'));
    const { code, stdout } = await merge(folder);
    expect(stdout).toMatch(/missing trials: calm\/2\n.*duplicated trials: calm\/1, calm\/3\n/);
    expect(code).toBe(2);
  });

  it('bring their failures, and say what they cannot prove', async () => {
    const folder = copyOf('2ca0dccc/blobs/failing');
    const { code, stdout } = await merge(folder);
    expect([code, stdout]).toEqual([1, expect.stringContaining('too few seeds')]);
    expect(readStore(`${folder}-out/store`, expect.fail)).toMatchObject([{ id }]);
  });
});

describe('a store', () => {
  it('of 2ca0dccc opens with its plan and its mute, and takes versioned notes', () => {
    const folder = copyOf('2ca0dccc/store');
    const [known] = readStore(folder, expect.fail);
    expect(known).toMatchObject({ id, muted: 'ticket 7', first: { scenario: 'unhealed' } });
    const plan = readFileSync(join(folder, id, known!.smallest.plan), 'utf8');
    expect(parsePlan(plan, 'plan').faults).toHaveLength(1);
    addNote(folder, id, { is: 'unmuted', at: '2099-01-01T00:00:00.000Z', commit: 'abc' });
    const name = readdirSync(join(folder, id)).find((one) => one.startsWith('2099'))!;
    expect(JSON.parse(readFileSync(join(folder, id, name), 'utf8')).version).toBe(6);
    expect(readStore(folder, expect.fail)[0]!.muted).toBeNull();
  });

  it.each(['29b77c07', 'aa27e856', '6bb45ef1'])(
    'of %s opens with its plan and its mute',
    (commit) => {
      const folder = copyOf(`${commit}/store`);
      const [known] = readStore(folder, expect.fail);
      expect(known).toMatchObject({ muted: 'ticket 7', mutedWith: ['converges'] });
      const plan = readFileSync(join(folder, known!.id, known!.smallest.plan), 'utf8');
      expect(parsePlan(plan, 'plan').faults).toHaveLength(1);
    },
  );

  it.each([['triage', id, '--unmute'], ['hunt'], ['run', 'steady', '-j', '1']])(
    'of a later release is refused untouched by %s',
    async (...words) => {
      const folder = copyOf('2ca0dccc/store', 'store');
      writeFileSync(join(folder, 'store', id, '2099.json'), '{ "version": 9 }');
      const before = readdirSync(folder, { recursive: true });
      const { code, stderr } = await captured(...words, '--output-dir', folder);
      expect([code, stderr]).toEqual([64, expect.stringMatching(newer)]);
      const after = readdirSync(folder, { recursive: true });
      expect(after.filter((name) => name !== '.lock')).toEqual(before);
    },
  );

  it('skips a note past the limit', () => {
    const folder = copyOf('2ca0dccc/store');
    writeFileSync(join(folder, id, '2099.json'), '');
    truncateSync(join(folder, id, '2099.json'), 2 ** 33);
    const problems: string[] = [];
    expect(readStore(folder, (problem) => problems.push(problem))).toHaveLength(1);
    expect(problems).toEqual([expect.stringContaining('limit of 1 MiB')]);
  });
});

describe('a corpus', () => {
  it('of 2ca0dccc opens, and is written with a version', () => {
    const folder = copyOf('2ca0dccc/corpus');
    const file = join(folder, 'calm.jsonl');
    const plans = readCorpus(folder, ['calm']);
    expect(plans).toHaveLength(readFileSync(file, 'utf8').trim().split('\n').length);
    writeCorpus(folder, plans);
    expect(readCorpus(folder, ['calm'])).toEqual(plans);
    writeFileSync(file, readFileSync(file, 'utf8').replace('"version":1', '"version":9'));
    expect(() => readCorpus(folder, ['calm'])).toThrow(newer);
    truncateSync(file, 2 ** 33);
    expect(() => readCorpus(folder, ['calm'])).toThrow('limit of 64 MiB');
  });
});

describe('a journal', () => {
  it('of 2ca0dccc opens', () => {
    const folder = copyOf('2ca0dccc/journal');
    expect(readJournal(folder)).toMatchObject({
      names: ['unhealed.ts'],
      flags: { runs: '2' },
      results: [{ record: { seed: '1', verdict: 'fail' } }],
    });
    truncateSync(join(folder, '.unfinished.jsonl'), 2 ** 33);
    expect(() => readJournal(folder)).toThrow('limit of 256 MiB');
  });

  it.each(['--resume', 'steady'])('of a later release is refused by run %s', async (word) => {
    const folder = copyOf('2ca0dccc/journal');
    const [file, text] = [join(folder, '.unfinished.jsonl'), '{"is":"sweep","formatVersion":9}\n'];
    writeFileSync(file, text);
    const { code, stderr } = await captured('run', word, '--output-dir', folder);
    expect([code, stderr]).toEqual([64, expect.stringMatching(newer)]);
    expect([readFileSync(file, 'utf8'), existsSync(join(folder, 'latest'))]).toEqual([text, false]);
  });
});

describe('the last failures', () => {
  it('of 2ca0dccc name their scenario files', () => {
    const last = readLastFailed(join(fixtures, '2ca0dccc/last-failed'));
    expect(last.failed).toEqual([{ scenario: 'unhealed', seed: '1', file: 'unhealed.ts' }]);
  });

  it('of 2ca8315d need the file from the user', () => {
    const last = readLastFailed(join(fixtures, '2ca8315d/last-failed'));
    expect(last.failed).toEqual([{ scenario: 'unhealed', seed: '1', file: null }]);
    expect(() => filesOfFailed(last)).toThrow('unhealed failed, but its file was not recorded');
  });

  it.each([
    [{ version: 9 }, newer],
    [{ isComplete: true, failed: [{ scenario: 'a', seed: '../..', file: null }] }, /a seed/],
  ])('are refused: %j', (stored, message) => {
    const folder = copyOf('2ca0dccc/last-failed');
    writeFileSync(join(folder, 'latest/last-failed.json'), JSON.stringify(stored));
    expect(() => readLastFailed(folder)).toThrow(message);
  });
});

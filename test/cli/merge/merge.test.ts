import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { distinct, failed, passed } from '../../report/records.ts';
import { captured } from '../captured.ts';
import { shardBlob } from './blobs.ts';

const root = mkdtempSync(join(tmpdir(), 'ordeal-merge-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Merges shards 1 to 3 and these files, which are named 4.json and up. */
async function mergeWith(others: readonly unknown[], change = (_blobs: string): void => {}) {
  const folder = mkdtempSync(join(root, 'case-'));
  const [blobs, out] = [join(folder, 'blobs'), join(folder, 'out')];
  mkdirSync(blobs);
  for (const [at, blob] of [shardBlob(1), shardBlob(2), shardBlob(3), ...others].entries())
    writeFileSync(
      join(blobs, `${at + 1}.json`),
      typeof blob === 'string' ? blob : JSON.stringify(blob),
    );
  change(blobs);
  return { folder, out, ...(await captured('report', '--merge', blobs, '--output-dir', out)) };
}

const last = shardBlob(4);
const otherCode = { scenarios: [{ name: 'steady', file: 'steady', code: 'cccc' }] };
const withStart = (fields: object) => ({ ...last, start: { ...last.start, ...fields } });
const seed4 = { ...passed, seed: '4' };

describe('a merge', () => {
  it('passes with every shard, next to files that are no blobs', async () => {
    const { code, stdout } = await mergeWith([last, { name: 'a package' }]);
    expect([code, stdout]).toEqual([0, expect.stringContaining('8 passed, 0 did not')]);
  });

  it.each<[string, unknown[], RegExp]>([
    ['a missing shard', [], /missing shard: 4\/4/],
    [
      'an interrupted shard',
      [shardBlob(4, { records: [seed4], cut: 'interrupted' })],
      /shard 4\/4 .* interrupted after 1 of 2 trials/,
    ],
    [
      'a shard out of time',
      [shardBlob(4, { records: [seed4], cut: 'out of time' })],
      /4\/4 .* out of time/,
    ],
    [
      'a shard that lacks a trial',
      [shardBlob(4, { records: [seed4, seed4] })],
      /has 1 of 2 trials/,
    ],
    ["another shard's trial", [shardBlob(4, { records: [seed4, passed] })], /has 1 of 2 trials/],
    ['a duplicate', [last, last], /shard 4\/4 is duplicated: .*4\.json, .*5\.json/],
    ['a truncated blob', [last, JSON.stringify(last).slice(0, 99)], /5\.json is unreadable/],
    ['an empty file', [last, ''], /5\.json is unreadable/],
    ['a blob without its end', [{ ...last, end: null }], /4\.json is unreadable: end/],
    [
      'other seeds',
      [shardBlob(4, {}, { seeds: '1..9' })],
      /4\.json is from another sweep.* seeds: 1\.\.9/,
    ],
    [
      'other options',
      [shardBlob(4, {}, { options: ['--verify'] })],
      /options: --verify instead of none/,
    ],
    ['other code', [shardBlob(4, {}, otherCode)], /code of steady: cccc instead of bbbb/],
    ['another Ordeal', [shardBlob(4, {}, { ordeal: 'cccc' })], /code of Ordeal/],
    [
      'another shard count',
      [shardBlob(4, {}, { shard: { index: 4, count: 5 } })],
      /shard count: 5/,
    ],
    [
      'other scenarios',
      [withStart({ scenarios: ['steady', 'chaos'] })],
      /scenarios: chaos, steady/,
    ],
    ['another commit', [withStart({ commit: 'fff' })], /commit: fff/],
  ])('names %s', async (_, others, message) => {
    const { code, stdout } = await mergeWith(others);
    expect(stdout).toMatch(message);
    expect(code).toBe(2);
  });

  it('does not let a duplicate hide a failure', async () => {
    const records = [seed4, { ...failed, scenario: 'steady', seed: '8' }];
    expect((await mergeWith([last, shardBlob(4, { records }), last])).code).toBe(1);
  });

  it('refuses a newer blob and writes nothing', async () => {
    const { code, stderr, out } = await mergeWith([{ ...last, version: 9 }]);
    expect(stderr).toMatch(/4\.json has format version 9.*Upgrade Ordeal/);
    expect([code, existsSync(out)]).toEqual([64, false]);
  });

  it('does not read a blob past the limit', async () => {
    const grow = (blobs: string): void => truncateSync(join(blobs, '4.json'), 2 ** 33);
    const { code, stdout } = await mergeWith([last], grow);
    expect([code, stdout]).toEqual([2, expect.stringContaining('limit of 256 MiB')]);
  });

  it.each([
    ['../../escaped', 'plan.json'],
    ['lost-write-a1b2c3', '../../../escaped'],
  ])('writes nothing outside --output-dir for %s and %s', async (id, name) => {
    const blob = {
      ...shardBlob(4, { failures: [{ ...distinct, id }] }),
      store: { [id]: { [name]: 'x' } },
    };
    const { code, folder, stdout } = await mergeWith([blob]);
    expect([code, stdout]).toEqual([2, expect.stringContaining('4.json is unreadable')]);
    expect(readdirSync(folder).sort()).toEqual(['blobs', 'out']);
  });
});

import { describe, expect, it } from 'vitest';
import { UsageError } from '../../src/sweep/exit.ts';
import { compareSeeds, isOfShard, parseCount, parseShard, seedsOf } from '../../src/sweep/seeds.ts';

describe('the seeds of a run', () => {
  it('is seed 1 without a flag', () => {
    expect(seedsOf({})).toEqual(['1']);
  });

  it.each([
    [{ seed: ['7'] }, ['7']],
    [{ seed: ['0'] }, ['0']],
    [{ seed: ['0x1F'] }, ['31']],
    [{ seed: ['18446744073709551615'] }, ['18446744073709551615']],
    [{ seed: ['-9223372036854775808'] }, ['-9223372036854775808']],
    [{ seed: ['0xffffffffffffffff'] }, ['18446744073709551615']],
    [{ seed: ['nightly-2026.11'] }, ['nightly-2026.11']],
    [{ seeds: '9007199254740992..9007199254740993' }, ['9007199254740992', '9007199254740993']],
    [{ seed: ['3', '1', '0x3'] }, ['3', '1']],
    [{ seeds: '3..5' }, ['3', '4', '5']],
    [{ seeds: '4..4' }, ['4']],
    [{ runs: '3' }, ['1', '2', '3']],
  ])('%j names %j', (flags, seeds) => {
    expect(seedsOf(flags)).toEqual(seeds);
  });

  it.each([
    [{ seed: [''] }, '--seed: ""'],
    [{ seed: ['../x'] }, '--seed: "../x"'],
    [{ seed: ['1.5'] }, '--seed: "1.5"'],
    [{ seed: ['1e3'] }, '--seed: "1e3"'],
    [{ seed: ['18446744073709551616'] }, '--seed: "18446744073709551616"'],
    [{ seed: ['-9223372036854775809'] }, '--seed: "-9223372036854775809"'],
    [{ seeds: '5' }, '--seeds: "5" is not a range'],
    [{ seeds: '1..2..3' }, '--seeds: "1..2..3" is not a range'],
    [{ seeds: '1..' }, '--seeds: "1.." is not a range'],
    [{ seeds: '5..4' }, '--seeds: "5..4" ends before it begins'],
    [{ seeds: '1..2000000' }, 'over a million'],
    [{ runs: '0' }, '--runs: "0"'],
    [{ runs: 'many' }, '--runs: "many"'],
    [{ seed: ['1'], seeds: '1..2' }, '--seed and --seeds cannot be combined'],
  ])('%j is refused', (flags, message) => {
    expect(() => seedsOf(flags)).toThrow(UsageError);
    expect(() => seedsOf(flags)).toThrow(message);
  });

  it('counts are whole numbers from 1', () => {
    expect(parseCount('12', '--bail')).toBe(12);
    expect(() => parseCount('0', '--bail')).toThrow('--bail: "0"');
    expect(() => parseCount('1_000', '--bail')).toThrow('--bail');
  });
});

describe('shards', () => {
  it('have each seed once, between them, and words too', () => {
    const seeds = [...seedsOf({ seeds: '-7..20' }), 'one', 'two', 'three'];
    const shards = ['1/3', '2/3', '3/3'].map(parseShard);
    const parts = shards.map((shard) => seeds.filter((seed) => isOfShard(seed, shard)));
    expect(parts.flat().sort(compareSeeds)).toEqual(seeds.sort(compareSeeds));
    expect(parts[0]!.slice(-1)).not.toEqual(parts[1]!.slice(-1));
    expect(seeds.filter((seed) => isOfShard(seed, parseShard('1/3')))).toContain('1');
  });

  it.each(['0/3', '4/3', '1', '1/x'])('refuses %s', (text) => {
    expect(() => parseShard(text)).toThrow(UsageError);
  });
});

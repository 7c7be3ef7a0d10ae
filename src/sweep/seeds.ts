/**
 * Seeds as users name them: any integer of 64 bits, decimal or hexadecimal, or a word. Each has one
 * form, in which it is passed on: 0x1f is 31.
 */
import { UsageError } from './exit.ts';

const leastSeed = -(1n << 63n);
const mostSeed = (1n << 64n) - 1n;

export interface SeedFlags {
  /** Given once or more. */
  readonly seed?: readonly string[];
  readonly seeds?: string;
  readonly runs?: string;
}

/**
 * The seeds that `--seed S` (repeatable), `--seeds A..B` or `--runs N` (1 to N) name, each once;
 * seed 1 without any of them.
 */
export function seedsOf(flags: SeedFlags): string[] {
  const given = (['seed', 'seeds', 'runs'] as const).filter((name) => flags[name] !== undefined);
  if (given.length > 1) {
    throw new UsageError(`--${given.join(' and --')} cannot be combined: use one of them`);
  }
  if (flags.seed !== undefined) return [...new Set(flags.seed.map(parseSeed))];
  if (flags.seeds !== undefined) return parseRange(flags.seeds);
  return range(1n, BigInt(parseCount(flags.runs ?? '1', '--runs')));
}

/** A whole number of at least 1. */
export function parseCount(text: string, flag: string): number {
  const count = Number(text);
  if (!/^\d+$/.test(text) || count < 1 || count > 1_000_000) {
    throw new UsageError(`${flag}: "${text}" is not a whole number from 1 to 1000000`);
  }
  return count;
}

/** Seeds that are numbers, in order of size, then words. */
export function compareSeeds(a: string, b: string): number {
  const [one, other] = [integerOf(a), integerOf(b)];
  if (one !== null && other !== null) return one < other ? -1 : Number(one > other);
  if (one !== null || other !== null) return one === null ? 1 : -1;
  return a < b ? -1 : Number(a > b);
}

/** Shard `index` of `count`, from 1: seeds that leave that remainder; words by their letters. */
export function isOfShard(seed: string, { index, count }: Shard): boolean {
  const letters = [...seed].reduce((sum, letter) => sum * 31n + BigInt(letter.charCodeAt(0)), 0n);
  const shards = BigInt(count);
  const rest = (integerOf(seed) ?? letters) % shards;
  return (rest + shards) % shards === BigInt(index % count);
}

export interface Shard {
  readonly index: number;
  readonly count: number;
}

const mostShards = 10_000;

export function parseShard(text: string): Shard {
  const [, index, count] = /^(\d{1,5})\/(\d{1,5})$/.exec(text)?.map(Number) ?? [];
  if (index === undefined || count === undefined || index < 1 || index > count)
    throw new UsageError(`--shard: "${text}" is not a shard: use 1/4 for the first of four`);
  if (count > mostShards)
    throw new UsageError(`--shard: ${count} shards exceed the maximum of ${mostShards}`);
  return { index, count };
}

/** Whether stored text is a seed in the form that `seedsOf` returns. */
export const isSeed = (text: string): boolean => /^(-?\d{1,20}|[a-z][\w.-]{0,99})$/i.test(text);

function parseSeed(text: string): string {
  const seed = integerOf(text);
  if (seed !== null && seed >= leastSeed && seed <= mostSeed) return String(seed);
  if (/^[a-z][\w.-]{0,99}$/i.test(text)) return text;
  throw new UsageError(
    `--seed: "${text}" is not a seed: use a 64-bit integer such as 7 or 0x5f3a91, or a word`,
  );
}

const integerOf = (text: string): bigint | null =>
  /^(-?\d+|0x[0-9a-f]+)$/i.test(text) ? BigInt(text) : null;

function parseRange(text: string): string[] {
  const parts = text.split('..');
  const [first, last] = parts.map(integerOf);
  if (parts.length !== 2 || typeof first !== 'bigint' || typeof last !== 'bigint')
    throw new UsageError(`--seeds: "${text}" is not a range such as 1..200`);
  if (first < leastSeed || last > mostSeed)
    throw new UsageError(`--seeds: "${text}" is outside the 64-bit integer range`);
  if (first > last) throw new UsageError(`--seeds: "${text}" ends before it begins`);
  if (last - first >= 1_000_000n)
    throw new UsageError(`--seeds: "${text}" is over a million seeds`);
  return range(first, last);
}

function range(first: bigint, last: bigint): string[] {
  return Array.from({ length: Number(last - first) + 1 }, (_, index) =>
    String(first + BigInt(index)),
  );
}

/**
 * Proves that blobs are the whole of one sweep: the same seeds, scenarios, options and code, each
 * shard exactly once, and each shard run to its end. Whatever breaks that proof is named.
 */
import type { Blob } from '../../report/blob.ts';
import { counted } from '../../report/format.ts';
import { groupByScenario, runKey } from '../../report/reporter.ts';
import { conflictOf } from '../read-files.ts';
import { isOfShard } from '../seeds.ts';
import type { BlobFile } from './read-blobs.ts';

export interface Checked {
  /** The blobs to merge: no foreign one, and no shard twice. At least one. */
  readonly accepted: readonly BlobFile[];
  readonly problems: readonly string[];
}

/** The sweep is the one to which most blobs belong. `all` is not empty. */
export function checkCompleteness(all: readonly BlobFile[]): Checked {
  const sweeps = [...Map.groupBy(all, ({ blob }) => JSON.stringify(traitsOf(blob))).values()];
  const [own, ...others] = sweeps.toSorted((a, b) => b.length - a.length) as [BlobFile[]];
  const foreign = (others as BlobFile[][]).flat().map((one) => foreignMessage(one, own[0]!));
  const hasShards = own[0]!.blob.start.identity !== undefined;
  const { accepted, problems } = hasShards ? checkShards(own) : checkSeeds(own);
  return {
    accepted,
    problems: [
      ...problems,
      ...accepted.flatMap(unfinished),
      ...foreign,
      ...withOtherFiles(accepted),
    ],
  };
}

function withOtherFiles(blobs: readonly BlobFile[]): string[] {
  return blobs.flatMap(({ file, blob }, at) => {
    for (const earlier of blobs.slice(0, at)) {
      const path = conflictOf(blob.end.reads, earlier.blob.end.reads);
      if (path !== undefined)
        return [
          `${file} and ${earlier.file} ran with different contents of ${path}. Run both again`,
        ];
    }
    return [];
  });
}

/** What all shards of a sweep have in common. The runtime may differ: digests are the same. */
function traitsOf({ version, start, end }: Blob): Record<string, string> {
  const { identity } = start;
  const options = [end.differences && '--verify', end.coverage && '--coverage'];
  const scenarios = (identity?.scenarios ?? []).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return {
    'blob version': String(version),
    'Ordeal version': start.version,
    commit: start.commit,
    scenarios: start.scenarios.toSorted().join(', '),
    seeds: identity?.seeds ?? 'unknown',
    'shard count': String(identity?.shard.count ?? 'unknown'),
    options: (identity?.options ?? options.filter(Boolean)).join(' ') || 'none',
    'code of Ordeal': identity?.ordeal ?? 'unknown',
    ...Object.fromEntries(scenarios.map(({ name, code }) => [`code of ${name}`, code])),
  };
}

function foreignMessage({ file, blob }: BlobFile, reference: BlobFile): string {
  const [own, expected] = [traitsOf(blob), traitsOf(reference.blob)];
  const trait = Object.keys(expected).find((name) => own[name] !== expected[name]) ?? 'scenarios';
  return (
    `${file} is from another sweep and was left out. It differs from ${reference.file} in ` +
    `${trait}: ${own[trait]} instead of ${expected[trait]}`
  );
}

const notPassed = ({ blob }: BlobFile): number =>
  blob.end.records.filter(({ verdict }) => verdict !== 'pass').length;

function checkShards(blobs: readonly BlobFile[]): Checked {
  const indexOf = ({ blob }: BlobFile): number => blob.start.identity!.shard.index;
  const { count } = blobs[0]!.blob.start.identity!.shard;
  const shards = [...Map.groupBy(blobs, indexOf).values()];
  const present = new Set(blobs.map(indexOf));
  const missing = Array.from({ length: count }, (_, at) => at + 1)
    .filter((index) => !present.has(index))
    .map((index) => `${index}/${count}`);
  const problems = shards
    .filter(({ length }) => length > 1)
    .map((same) => {
      const files = same.map(({ file }) => file).join(', ');
      return `shard ${indexOf(same[0]!)}/${count} is duplicated: ${files}. Keep one of them`;
    });
  if (missing.length > 0)
    problems.unshift(
      `${missing.length === 1 ? 'missing shard' : 'missing shards'}: ${listed(missing)}`,
    );
  // A copy that passed must not hide one that failed.
  const accepted = shards.map((same) => same.toSorted((a, b) => notPassed(b) - notPassed(a))[0]!);
  return { accepted, problems };
}

function unfinished({ file, blob: { start, end } }: BlobFile): string[] {
  const shard = start.identity?.shard;
  const name = shard === undefined ? file : `shard ${shard.index}/${shard.count} (${file})`;
  const own = end.records.filter(
    ({ scenario, seed }) =>
      start.scenarios.includes(scenario) && (shard === undefined || isOfShard(seed, shard)),
  );
  const done = new Set(own.map(runKey)).size;
  const progress = start.runs === null ? counted(done, 'trial') : `${done} of ${start.runs} trials`;
  if (end.cut === 'interrupted') return [`${name} was interrupted after ${progress}`];
  if (end.cut !== null) return [`${name} stopped after ${progress}: ${end.cut}`];
  if (done !== (start.runs ?? done)) return [`${name} has ${progress}`];
  if (done !== end.records.length) return [`${name} has trials that do not belong to it`];
  // A shard whose budget ended before some scenario ran says so itself.
  const gaps =
    start.runs === 0 ? [] : (end.problems ?? []).filter((one) => one.kind === 'incomplete');
  return gaps.map(({ message }) => `${name}: ${message}`);
}

/**
 * Blobs of version 2 do not name their shard. But a shard has every nth seed, so the seeds between
 * two of its own are those of all other shards.
 */
function checkSeeds(blobs: readonly BlobFile[]): Checked {
  const seen = new Set<string>();
  const duplicated = new Set<string>();
  for (const { blob } of blobs)
    for (const key of blob.end.records.map(runKey)) (seen.has(key) ? duplicated : seen).add(key);
  const spans = blobs.flatMap(({ blob }) =>
    [...groupByScenario(blob.end.records)].flatMap(([scenario, runs]) => {
      const seeds = runs.filter(({ seed }) => /^-?\d+$/.test(seed)).map(({ seed }) => BigInt(seed));
      return seeds.length < 2 ? [] : [{ scenario, first: seeds[0]!, second: seeds[1]! }];
    }),
  );
  const missing = new Set<string>();
  for (const { scenario, first, second } of spans) {
    for (let seed = first + 1n; seed < second && seed - first <= 10_000n; seed++) {
      const key = runKey({ scenario, seed: String(seed) });
      if (!seen.has(key)) missing.add(key);
    }
  }
  const problems = [];
  if (missing.size > 0) problems.push(`missing trials: ${listed([...missing])}`);
  if (duplicated.size > 0) problems.push(`duplicated trials: ${listed([...duplicated])}`);
  if (spans.length === 0)
    problems.push(
      'these blobs are from an earlier release and have too few seeds to show that no shard is ' +
        'missing. Run the shards again with this release',
    );
  return { accepted: blobs, problems };
}

const listed = (names: readonly string[]): string =>
  names.slice(0, 20).join(', ') + (names.length > 20 ? ` and ${names.length - 20} more` : '');

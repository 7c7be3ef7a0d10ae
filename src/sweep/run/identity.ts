/** What makes two runs shards of one sweep. */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SweepIdentity } from '../../report/reporter.ts';
import { apacheKafkaIn } from '../apache-kafka.ts';
import { compareSeeds } from '../seeds.ts';
import { isCheckout, packageRoot, stockFolder } from '../self.ts';
import type { DescribedScenario } from '../workers/described.ts';
import type { Settings } from './settings.ts';

/** Shards may have the jars in different folders. */
function releasesOf(kafka: string): string {
  const { version, upgrade } = apacheKafkaIn(kafka);
  return upgrade ? `${version}:${upgrade.version}` : version;
}

export function identityOf(
  scenarios: readonly DescribedScenario[],
  {
    shard,
    seeds,
    namesSeeds,
    hasDefaultSeeds,
    verifies,
    counts,
    isLastFailed,
    reporters,
    strict,
    complete,
    bug,
    kafka,
  }: Settings,
): SweepIdentity {
  // A regression runs its own seed unless seeds are named.
  const overridesSeed = namesSeeds && scenarios.some(({ seed }) => seed !== null);
  const flags = {
    '--verify': verifies,
    '--strict': strict,
    '--complete': complete === true,
    '--no-complete': complete === false,
    '--coverage': counts,
    '--last-failed': isLastFailed,
    '--seeds': overridesSeed,
    [`--bug ${bug}`]: bug !== null,
    [`--kafka ${kafka && releasesOf(kafka)}`]: kafka !== undefined,
  };
  return {
    shard: shard ?? { index: 1, count: 1 },
    seeds:
      hasDefaultSeeds && scenarios.some((one) => one.hasServices)
        ? 'the default ones'
        : describeSeeds(seeds),
    options: Object.entries(flags).flatMap(([flag, isSet]) => (isSet ? [flag] : [])),
    ordeal: reporters.some(({ name }) => name === 'blob') ? ordealDigest() : null,
    scenarios: scenarios.map(({ name, asked, code }) => ({ name, file: asked, code })),
  };
}

function describeSeeds(seeds: readonly string[] | null): string {
  if (seeds === null) return 'as many as fit in --budget';
  const sorted = seeds.toSorted(compareSeeds);
  const [first, last] = [sorted[0]!, sorted.at(-1)!];
  const isNumeric = [first, last].every((seed) => /^-?\d+$/.test(seed));
  const isRange = isNumeric && BigInt(last) - BigInt(first) + 1n === BigInt(sorted.length);
  return isRange ? `${first}..${last}` : sorted.join(', ');
}

let ownDigest: string | null = null;

/** A digest of Ordeal's own code. Installations from git can differ and have the same version. */
export function ordealDigest(): string {
  if (ownDigest !== null) return ownDigest;
  const hash = createHash('sha256');
  for (const folder of [join(packageRoot, isCheckout ? 'src' : 'dist/src'), stockFolder]) {
    const names = readdirSync(folder, { recursive: folder !== stockFolder, encoding: 'utf8' });
    for (const name of names.filter((one) => /\.[jt]s$/.test(one)).sort())
      hash.update(readFileSync(join(folder, name)));
  }
  ownDigest = hash.digest('hex').slice(0, 16);
  return ownDigest;
}

/** Blobs of a sweep of `steady` over seeds 1 to 8 in four shards. */
import { type Blob, blobReporter } from '../../../src/report/blob.ts';
import type { SweepEnd, SweepIdentity } from '../../../src/report/reporter.ts';
import { end, passed, reproduce, start } from '../../report/records.ts';

export const identity: SweepIdentity = {
  shard: { index: 1, count: 1 },
  seeds: '1..8',
  options: [],
  ordeal: 'aaaa',
  scenarios: [{ name: 'steady', file: 'steady', code: 'bbbb' }],
};

export function shardBlob(
  index: number,
  part: Partial<SweepEnd> = {},
  other: Partial<SweepIdentity> = {},
): Blob {
  const reporter = blobReporter(reproduce, () => ({}));
  const own = { ...identity, shard: { index, count: 4 }, ...other };
  reporter.begin({ ...start, scenarios: ['steady'], runs: 2, identity: own });
  const records = [index, index + 4].map((seed) => ({ ...passed, seed: String(seed) }));
  return JSON.parse(reporter.end({ ...end, records, ...part }));
}

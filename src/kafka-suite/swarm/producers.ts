/**
 * Choices what single producers have of their own: in half of the seeds all are alike, in the
 * others each has its acks, idempotence, compression, sizes, and records without key or value, with
 * headers, or with earlier times. What each is promised follows from the table of guarantees.
 */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import { compressions } from '../../kafka/records/batch.ts';
import type { Workload } from '../config/workload.ts';

type Own = NonNullable<Workload['each']>[number];

export function generateProducers(workload: Workload, random: RandomStream): Workload {
  if (random.int(2) === 0) return workload;
  const each = Array.from({ length: workload.producers }, () => generateOwn(workload, random));
  return { ...workload, each };
}

function generateOwn({ recordBytes }: Workload, random: RandomStream): Own {
  const acks = pickOne(['all', 'all', 'all', 1, 0] as const, random);
  const smaller = Math.max(16, Math.floor(recordBytes / 10));
  const idempotent = acks === 'all' && random.int(4) > 0;
  // Without idempotence, only a single request in flight guarantees order.
  const inFlight = acks === 'all' && !idempotent ? [1, 1, 5] : [1, 3, 5];
  return {
    acks,
    idempotent,
    maxInFlight: pickOne(inFlight, random),
    lingerMs: pickOne([0, 5, 100], random),
    compression: pickOne(compressions, random),
    recordBytes: pickOne([recordBytes, recordBytes, smaller], random),
    nullKeysPerMille: pickOne([0, 0, 200, 1000], random),
    nullValuesPerMille: pickOne([0, 0, 100], random),
    headers: pickOne([0, 0, 3], random),
    backdatedMs: pickOne([0, 0, 50, 10_000], random),
  };
}

/** Two seeds in three get a client that sends wrong sequences. */
export function withSequenceProbe(workload: Workload, random: RandomStream): Workload {
  const everyMs = pickOne([null, 200, 400], random);
  return everyMs === null ? workload : { ...workload, sequenceProbeEveryMs: everyMs };
}

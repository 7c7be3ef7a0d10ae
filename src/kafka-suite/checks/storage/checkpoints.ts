/**
 * Verifies that high watermark checkpoints are written on time. It does not verify their contents.
 */
import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { checkpointsInTime } from './properties.ts';

/** What a disk may take that was slow until the faults ended. */
const spareMs = 3_000;

/** `checkpoints-in-time`: twice the interval at most lies between two checkpoints. */
export function checkCheckpoint(
  { node, partition, checkpoint }: ReplicaLog,
  intervalMs: number,
  atUs: Micros,
  report: Report,
): void {
  if (checkpoint === null) return noCase;
  if (checkpoint.observation.kind === 'high-watermark-stored') atRisk(checkpointsInTime);
  const sinceUs = atUs - checkpoint.atUs;
  if (sinceUs <= msToMicros(2 * intervalMs + spareMs)) return holds;
  report(checkpointsInTime, {
    about: { partition, node, ms: microsToMs(sinceUs), intervalMs },
    atUs,
    partition,
    evidence: [eventEvidence(checkpoint)],
  });
}

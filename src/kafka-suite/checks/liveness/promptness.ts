/**
 * Verifies the median latency of sends once the cluster has healed. It does not verify single
 * requests, which `waiting.ts` does.
 */
import type { Micros } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { Send } from '../../history/history.ts';
import type { Checker } from '../contract.ts';
import { sendEvidence } from '../evidence.ts';
import { tooFewSends } from './excuses.ts';
import { lowLatencyAfterRecovery } from './properties.ts';

/** Fewer say nothing: one may wait for what its client has yet to learn. */
const fewest = 10;

/**
 * `low-latency-after-recovery`: what is done only once a time-out is over is done in the end, and
 * breaks nothing else. `calmUs`: from when on all was well; Infinity where that never came.
 */
export function promptnessChecker(withinMs: number | null, calmUs: () => Micros): Checker {
  return ({ history }, report) => {
    if (withinMs === null) return noCase;
    const calm = undisturbed(history.sends, calmUs());
    if (calm.length === 0) return noCase;
    if (calm.length < fewest) return skipped(lowLatencyAfterRecovery, tooFewSends);
    atRisk(lowLatencyAfterRecovery);
    const tookUs = ({ invokedUs, completedUs }: Send): Micros => completedUs - invokedUs;
    const sorted = calm.toSorted((a, b) => tookUs(a) - tookUs(b));
    const middle = sorted[Math.floor(sorted.length / 2)]!;
    if (tookUs(middle) <= msToMicros(withinMs)) return holds;
    report(lowLatencyAfterRecovery, {
      about: { count: calm.length, tookMs: microsToMs(tookUs(middle)), withinMs },
      atUs: middle.completedUs,
      partition: null,
      evidence: [sendEvidence(middle)],
    });
  };
}

/**
 * Those that were sent when all that their producer had sent before the calm was done, and what
 * queued up behind that: which takes as long again, at half the load that it can deliver.
 */
function undisturbed(sends: readonly Send[], calmUs: Micros): Send[] {
  const freeUs = new Map<number, Micros>();
  for (const { producer, invokedUs, completedUs, outcome } of sends) {
    if (invokedUs >= calmUs) break;
    const doneUs = outcome === 'pending' ? Number.POSITIVE_INFINITY : completedUs;
    freeUs.set(producer, Math.max(doneUs + (doneUs - calmUs), freeUs.get(producer) ?? 0));
  }
  return sends.filter(
    ({ producer, invokedUs, outcome, acks, transaction }) =>
      invokedUs >= calmUs &&
      invokedUs >= (freeUs.get(producer) ?? 0) &&
      outcome === 'ok' &&
      acks === 'all' &&
      transaction === null,
  );
}

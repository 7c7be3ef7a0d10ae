/**
 * Verifies that each offset of a committed transaction takes effect, also at a coordinator that
 * loads it, and that it replaces no offset that was written after it. It does not verify offsets in
 * a part of the log that was compacted.
 */
import type { Offset } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { loadedAtMarker, stagedOffsetCompacted } from './excuses.ts';
import { offsetsTakeEffect } from './properties.ts';
import { markerAfter } from './visibility.ts';

type Committed = SeenOf<'offset-committed'>;

const keyOf = ({ group, partition }: { group: string; partition: string }): string =>
  `${partition} ${group}`;

export function offsetEffects(logs: ClusterLogs, report: Report): Invariant {
  /** By partition of the offsets topic, the offsets whose outcome is not checked yet. */
  const pending = new Map<string, Set<SeenOf<'offset-staged'>>>();
  const newest = new Map<string, Committed>();
  /** A coordinator has shown the effect of everything below `end`. */
  const checkBelow = (end: Offset, seen: Committed | SeenOf<'groups-loaded'>): void => {
    const { coordinator, node } = seen.observation;
    const [log, all] = [logs.find(coordinator), pending.get(coordinator)];
    if (log === undefined || all === undefined) return noCase;
    for (const staged of all) {
      const { at, leaderEpoch, group, partition } = staged.observation;
      if (at >= end) continue; // no case
      const isKept = log.committed.batchAt(at)?.leaderEpoch === leaderEpoch;
      const marker =
        isKept && at >= log.compactedBelow ? markerAfter(log.committed, at) : undefined;
      if (marker === null || (marker?.baseOffset ?? -1) >= end) continue; // no case
      all.delete(staged);
      if (isKept && marker === undefined) {
        skipped(offsetsTakeEffect, stagedOffsetCompacted);
        continue;
      }
      if (marker?.inTransaction !== 'commit') continue; // no case
      atRisk(offsetsTakeEffect, { partition: coordinator });
      if ((newest.get(keyOf(staged.observation))?.observation.at ?? -1) > at) continue; // holds
      report(offsetsTakeEffect, {
        about: { node, group, partition, problem: 'did not take effect' },
        ...{ atUs: seen.atUs, partition: coordinator },
        evidence: [eventEvidence(staged), eventEvidence(seen)],
      });
    }
  };
  const checkOrder = (before: Committed, seen: Committed): void => {
    const { coordinator, node, group, partition, stagedAt } = seen.observation;
    const { at, found, stagedAt: writtenAt = at } = before.observation;
    // A loaded offset is shown at its marker, which says nothing about its record.
    const isAtMarker = found && logs.find(coordinator)?.committed.batchAt(at)?.inTransaction;
    if (stagedAt === undefined) return noCase;
    if (isAtMarker) return skipped(offsetsTakeEffect, loadedAtMarker);
    if (writtenAt < stagedAt) return holds;
    report(offsetsTakeEffect, {
      about: { node, group, partition, problem: 'replaced an offset that was written after it' },
      ...{ atUs: seen.atUs, partition: coordinator },
      evidence: [eventEvidence(before), eventEvidence(seen)],
    });
  };
  return {
    on: {
      'offset-staged'(seen) {
        const { coordinator } = seen.observation;
        pending.set(coordinator, (pending.get(coordinator) ?? new Set()).add(seen));
      },
      'offset-committed'(seen) {
        const { at, found } = seen.observation;
        const key = keyOf(seen.observation);
        const before = newest.get(key);
        if (before !== undefined && before.observation.at >= at) return noCase;
        newest.set(key, seen);
        if (found) return noCase;
        if (before !== undefined) checkOrder(before, seen);
        checkBelow(at, seen);
      },
      'groups-loaded': (seen) => checkBelow(seen.observation.end, seen),
    },
  };
}

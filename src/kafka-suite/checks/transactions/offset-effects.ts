/**
 * Verifies that each offset of a committed transaction takes effect, also at a coordinator that
 * loads it, and that it replaces no offset that was written after it. It does not verify offsets in
 * a part of the log that was compacted.
 */
import type { Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { seenEvidence } from '../evidence.ts';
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
    if (log === undefined || all === undefined) return;
    for (const staged of all) {
      const { at, leaderEpoch, group, partition } = staged.observation;
      if (at >= end) continue;
      const isKept = log.committed.batchAt(at)?.leaderEpoch === leaderEpoch;
      const marker =
        isKept && at >= log.compactedBelow ? markerAfter(log.committed, at) : undefined;
      if (marker === null || (marker?.baseOffset ?? -1) >= end) continue;
      all.delete(staged);
      if (marker?.inTransaction !== 'commit') continue;
      atRisk(offsetsTakeEffect, { partition: coordinator });
      if ((newest.get(keyOf(staged.observation))?.observation.at ?? -1) > at) continue;
      report(offsetsTakeEffect, {
        about: { node, group, partition, problem: 'did not take effect' },
        ...{ atUs: seen.atUs, partition: coordinator },
        evidence: [seenEvidence(staged), seenEvidence(seen)],
      });
    }
  };
  const checkOrder = (before: Committed, seen: Committed): void => {
    const { coordinator, node, group, partition, stagedAt } = seen.observation;
    const { at, found, stagedAt: writtenAt = at } = before.observation;
    // A loaded offset is shown at its marker, which says nothing about its record.
    const isAtMarker = found && logs.find(coordinator)?.committed.batchAt(at)?.inTransaction;
    if (stagedAt === undefined || isAtMarker || writtenAt < stagedAt) return;
    report(offsetsTakeEffect, {
      about: { node, group, partition, problem: 'replaced an offset that was written after it' },
      ...{ atUs: seen.atUs, partition: coordinator },
      evidence: [seenEvidence(before), seenEvidence(seen)],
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
        if (before !== undefined && before.observation.at >= at) return;
        newest.set(key, seen);
        if (found) return;
        if (before !== undefined) checkOrder(before, seen);
        checkBelow(at, seen);
      },
      'groups-loaded': (seen) => checkBelow(seen.observation.end, seen),
    },
  };
}

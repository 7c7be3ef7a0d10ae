/**
 * Verifies that a group coordinator acts only on replicated records, and that its successor loads
 * each record as it was written. It does not verify whether the records' decisions are right.
 */
import type { Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds } from '../../../harness/check/exit.ts';
import type { SeenKept } from '../../model/groups/group-log.ts';
import type { GroupWatch } from '../../model/groups/group-logs.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { loadedAsWritten, respondsAfterReplication } from './properties.ts';

export function recordsWatch(logs: ClusterLogs, report: Report): GroupWatch {
  const checkCommitted = (seen: SeenKept | SeenOf<'groups-loaded'>, at: Offset): void => {
    const { coordinator: partition, node } = seen.observation;
    const committed = logs.find(partition)?.committed.end;
    if (committed === undefined || at < committed) return holds;
    report(respondsAfterReplication, {
      about: { node, api: 'for its groups', what: `offset ${at} of ${partition}` },
      atUs: seen.atUs,
      partition,
      evidence: [eventEvidence(seen)],
    });
  };
  return {
    record(log, seen) {
      const { at, found } = seen.observation;
      checkCommitted(seen, at);
      const before = found ? log.before(seen) : null;
      if (before?.observation.at === at) checkLoaded(before, seen, report);
    },
    loaded: (_, seen) => checkCommitted(seen, seen.observation.end - 1),
  };
}

function checkLoaded(before: SeenKept, seen: SeenKept, report: Report): void {
  atRisk(loadedAsWritten, { partition: seen.observation.coordinator });
  const [written, loaded] = [contentOf(before), contentOf(seen)];
  if (written === loaded) return holds;
  const { at: offset, coordinator: partition, node } = seen.observation;
  report(loadedAsWritten, {
    about: { partition, node, offset, written, loaded },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(before), eventEvidence(seen)],
  });
}

/** Partitions are counted: who does not know a topic yet, or any more, calls it by its id. */
function contentOf({ observation: told }: SeenKept): string {
  switch (told.kind) {
    case 'offset-committed':
      return `offset ${told.offset}`;
    case 'group-epoch':
    case 'targets-set':
      return `epoch ${told.epoch}`;
    case 'member-target':
      return `${told.partitions.length} partitions`;
    case 'member-assigned':
      return `epoch ${told.epoch}, ${told.assigned.length} partitions, ${told.revoking.length} to revoke`;
    case 'member-subscribed':
      return JSON.stringify([
        told.isMember,
        told.instanceId,
        told.topics,
        told.pattern,
        told.rebalanceTimeoutMs,
      ]);
    case 'group-generation':
      return JSON.stringify([told.generation, told.protocol, told.members, told.shares]);
  }
}

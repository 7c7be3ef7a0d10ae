/**
 * Verifies that a leader appends transactional records only for an open transaction of the current
 * epoch, and that no marker ends a later transaction than its own. It does not verify that in
 * protocol 1, where consecutive transactions have the same epoch.
 */
import type { Micros, ProducerId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { Handlers, SeenOf } from '../../model/seen.ts';
import type { Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import type { Decisions } from './coordinator/decisions.ts';
import { writesInTransaction } from './properties.ts';

type Appended = SeenOf<'batch-appended'>;
type OfReplica = SeenOf<'log-opened' | 'log-truncated' | 'follower-started' | 'leader-started'>;

export function transactionalAppends(
  logs: ClusterLogs,
  decisions: Decisions,
  report: Report,
): Handlers {
  /** The last transactional batch of each producer since the replica was opened or truncated. */
  const lastBatches = new Map<ReplicaLog, Map<ProducerId, Appended>>();
  const leaders = new Set<ReplicaLog>();
  const replicaOf = ({ observation: { node, partition, topicId } }: OfReplica | Appended) =>
    logs.partition(partition, topicId).replica(node);
  const forget = (seen: OfReplica): void => {
    lastBatches.delete(replicaOf(seen));
    leaders.delete(replicaOf(seen));
  };
  return {
    'log-opened': forget,
    'log-truncated': forget,
    'leader-started': (seen) => void leaders.add(replicaOf(seen)),
    'follower-started': (seen) => void leaders.delete(replicaOf(seen)),
    'batch-appended'(seen) {
      const { producerId, producerEpoch, node, baseOffset: offset } = seen.observation;
      if (producerId === undefined || producerEpoch === undefined) return noCase;
      const replica = replicaOf(seen);
      const ofReplica = lastBatches.get(replica) ?? new Map<ProducerId, Appended>();
      const last = ofReplica.get(producerId);
      lastBatches.set(replica, ofReplica.set(producerId, seen));
      if (!leaders.has(replica)) return noCase;
      const { partition } = replica;
      atRisk(writesInTransaction, { partition });
      const problem = problemOf(seen, last, decisions);
      if (problem === null) return holds;
      report(writesInTransaction, {
        about: { node, partition, offset, producerId, producerEpoch, problem },
        ...{ atUs: seen.atUs, partition },
        evidence: [eventEvidence(seen), ...(last === undefined ? [] : [eventEvidence(last)])],
      });
    },
  };
}

function problemOf(seen: Appended, last: Appended | undefined, decisions: Decisions) {
  const { producerId = -1, producerEpoch = -1, inTransaction, partition } = seen.observation;
  const producer = { producerId, producerEpoch };
  const lastEpoch = last?.observation.producerEpoch ?? -1;
  const isOpen = last?.observation.inTransaction === 'records';
  if (inTransaction !== 'records') {
    const isOfPrevious = inTransaction === 'commit' && decisions.isSecondProtocolCommit(producer);
    const isLate = producerEpoch < lastEpoch || (producerEpoch === lastEpoch && isOfPrevious);
    return isOpen && isLate ? 'the marker ends a later transaction than its own' : null;
  }
  if (producerEpoch < lastEpoch) return `the log already has epoch ${lastEpoch}`;
  if (isOpen && producerEpoch === lastEpoch) return null;
  const confirmed = decisions.lastConfirmation(producer, partition);
  if (confirmed === undefined) return 'no coordinator confirmed the transaction';
  const markedUs: Micros = last === undefined || isOpen ? -1 : last.atUs;
  const hasEnded = confirmed.protocol === 1 && confirmed.atUs < markedUs;
  return hasEnded ? 'the transaction ended after its coordinator confirmed it' : null;
}

/**
 * Verifies that a broker's previous process cannot bring it into an ISR (KIP-903). It does not
 * verify what the replica's log holds.
 */
import type { BrokerEpoch, NodeId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { alterPartitionApi } from '../../../kafka/protocol/apis/56-alter-partition.ts';
import type { Lives } from '../../model/lives.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { type Statement, statementEvidence } from '../requests.ts';
import { heedsFormerLife } from './properties.ts';

/** An ISR as the metadata log has it, and which of its members' lives were registered then. */
interface Members {
  readonly partitionEpoch: number;
  readonly epochs: ReadonlyMap<NodeId, BrokerEpoch>;
}

interface Known {
  readonly epoch: BrokerEpoch;
  readonly sinceUs: number;
}

/**
 * `stale-broker-epoch-accepted`: who knows of a broker's new process hears no fetch of the one
 * before, and nobody comes into an ISR for what a former process had (KIP-903): the leader says
 * whose fetches it saw, and the controller lets only that one in which is registered.
 */
export function livesStatements(logs: ClusterLogs, lives: Lives, report: Report): Invariant {
  const isrs = new Map<string, { before: readonly NodeId[]; now: Members }>();
  /** By who knows it and of whom. */
  const known = new Map<NodeId, Map<NodeId, Known>>();
  return {
    on: {
      'broker-committed': ({ atUs, observation: { node, broker, brokerEpoch: epoch } }) => {
        const ofNode = known.get(node) ?? new Map<NodeId, Known>();
        known.set(node, ofNode);
        const before = ofNode.get(broker);
        if (before === undefined || before.epoch < epoch)
          ofNode.set(broker, { epoch, sinceUs: atUs });
      },
      'partition-committed': (seen) => noteIsr(logs, lives, isrs, seen),
    },
    onResponse: {
      Fetch: (statement) => {
        const { node, atUs, request } = statement;
        const { replicaId, replicaEpoch } = request.replicaState;
        if (replicaEpoch < 0) return noCase;
        const of = known.get(node)?.get(replicaId);
        if (of === undefined || of.epoch <= replicaEpoch || atUs < of.sinceUs + graceUs)
          return noCase;
        const isHeeded = statement.answer.responses.some(({ partitions }) =>
          partitions.some(({ errorCode }) => errorCode === 0),
        );
        if (!isHeeded) return holds;
        const says = { replicaId, replicaEpoch };
        report(heedsFormerLife, {
          about: { node, of: replicaId, epoch: replicaEpoch, registered: of.epoch, partition: '' },
          atUs,
          partition: null,
          evidence: [statementEvidence('Fetch', statement, says)],
        });
      },
      AlterPartition: (statement) => {
        for (const [t, { topicId, partitions }] of statement.answer.topics.entries()) {
          for (const [p, { partitionIndex, errorCode, partitionEpoch }] of partitions.entries()) {
            const asked = statement.request.topics[t]?.partitions[p];
            const isr = isrs.get(`${topicId}/${partitionIndex}`);
            if (errorCode !== 0 || asked === undefined || isr === undefined) continue; // no case
            if (isr.now.partitionEpoch === partitionEpoch)
              checkMembers(isr, statement, asked.newIsrWithEpochs, report);
          }
        }
      },
    },
  };
}

/** What came before is answered in the same moment. */
const graceUs = 100_000;

function noteIsr(
  logs: ClusterLogs,
  lives: Lives,
  isrs: Map<string, { before: readonly NodeId[]; now: Members }>,
  { observation }: SeenOf<'partition-committed'>,
): void {
  const { partition, topicId, partitionEpoch, isr } = observation;
  const key = `${topicId}/${partition.slice(partition.lastIndexOf('-') + 1)}`;
  const known = isrs.get(key);
  if (known !== undefined && known.now.partitionEpoch >= partitionEpoch) return noCase;
  if (logs.partition(partition, topicId).isDeleted) return noCase;
  const epochs = new Map(
    isr.map((node) => [node, lives.registered(node)?.observation.brokerEpoch ?? -1]),
  );
  const before = known === undefined ? isr : [...known.now.epochs.keys()];
  isrs.set(key, { before, now: { partitionEpoch, epochs } });
}

function checkMembers(
  { before, now }: { before: readonly NodeId[]; now: Members },
  statement: Statement<typeof alterPartitionApi>,
  proposed: readonly { readonly brokerId: NodeId; readonly brokerEpoch: BrokerEpoch }[],
  report: Report,
): void {
  const { node, atUs } = statement;
  for (const { brokerId, brokerEpoch } of proposed) {
    const registered = now.epochs.get(brokerId);
    if (registered === undefined || registered < 0 || before.includes(brokerId)) {
      continue; // no case
    }
    atRisk(heedsFormerLife);
    if (registered === brokerEpoch) continue; // holds
    report(heedsFormerLife, {
      about: { node, of: brokerId, epoch: brokerEpoch, registered, partition: 'an ISR' },
      atUs,
      partition: null,
      evidence: [statementEvidence('AlterPartition', statement, { brokerId, brokerEpoch })],
    });
  }
}

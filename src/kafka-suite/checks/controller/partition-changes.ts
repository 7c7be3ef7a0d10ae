/**
 * Verifies the epochs, leader, ISR and ELR after each batch of the metadata log, which is one
 * decision (KIP-966). It does not verify that a chosen broker is unfenced and has a complete log,
 * which `replication/` does.
 */
import type { NodeId, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { AppliedPartition } from '../../model/applied-metadata.ts';
import type { KafkaEvents } from '../../model/events.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { SeenOf } from '../../model/seen.ts';
import { eventEvidence } from '../evidence.ts';
import type { RulesContext } from './decided.ts';
import { legalPartitionChange } from './properties.ts';

type Change = SeenOf<'partition-committed' | 'broker-committed'>;

export function partitionChangesCheck(context: RulesContext): EventHandlers<KafkaEvents> {
  const batch: Change[] = [];
  let checkedUpTo: Offset = -1;
  const collect = (seen: Change): void => {
    if (seen.observation.offset > checkedUpTo) batch.push(seen);
  };
  return {
    'partition-committed': collect,
    'broker-committed': collect,
    'metadata-applied': ({ observation: { offset } }) => {
      checkedUpTo = Math.max(checkedUpTo, offset);
      for (const seen of batch.splice(0)) checkChange(context, seen, offset + 1);
    },
  };
}

function checkChange(
  { applied, logs, settings, report }: RulesContext,
  seen: Change,
  end: Offset,
): void {
  const { observation, atUs } = seen;
  const metadata = applied.nodes.get(observation.node);
  if (metadata === undefined) return noCase;
  const isOfBroker = observation.kind === 'broker-committed';
  const affected = isOfBroker
    ? metadata.partitions(end).filter(({ leader }) => leader < 0)
    : [observation];
  for (const after of affected) {
    const before = isOfBroker ? after : metadata.partition(after.partition, after.offset);
    if (before === undefined) continue; // no case
    atRisk(legalPartitionChange);
    const available = after.replicas.filter((id) => metadata.isAvailable(id, after, end));
    let problem = leaderProblem(before, after, available);
    if (!isOfBroker) {
      const minIsr = settings.minInsyncReplicas(topicOf(after.partition));
      problem ??= epochProblem(before, after) ?? membersProblem(before, after, minIsr);
    }
    if (problem === null) continue; // holds
    const { partition } = logs.partition(after.partition, after.topicId);
    const about = { partition, record: observation.offset, problem };
    report(legalPartitionChange, { about, atUs, partition, evidence: [eventEvidence(seen)] });
  }
}

const isComplete = ({ isr, elr }: AppliedPartition, id: NodeId): boolean =>
  isr.includes(id) || elr.includes(id);

/** `available`: the replicas that may lead, in the order of the assignment. */
function leaderProblem(
  before: AppliedPartition,
  after: AppliedPartition,
  available: readonly NodeId[],
): string | null {
  const { leader, isr, replicas } = after;
  if (leader >= 0 && !isr.includes(leader)) return `leader ${leader} is not in the ISR`;
  if (leader >= 0 && (leader === before.leader || !available.includes(leader))) return null;
  if (available.includes(before.leader) && leader !== replicas[0])
    return `broker ${before.leader} lost the leadership without a cause`;
  // The proposal that completes a reassignment can add the successor of a removed leader.
  const isHandedOver = leader >= 0 && before.removing.includes(before.leader);
  const first =
    isHandedOver || before.isr.includes(leader)
      ? available.find((id) => isr.includes(id))
      : available.find((id) => isComplete(before, id));
  return first === undefined || first === leader ? null : `broker ${first} should lead`;
}

function epochProblem(before: AppliedPartition, after: AppliedPartition): string | null {
  if (after.partitionEpoch !== before.partitionEpoch + 1)
    return `the partition epoch went from ${before.partitionEpoch} to ${after.partitionEpoch}`;
  const { lost = [] } = after;
  const mustRise =
    after.leader !== before.leader ||
    before.replicas.some((id) => !after.replicas.includes(id)) ||
    lost.some((id) => !before.lost?.includes(id));
  const rise = after.leaderEpoch - before.leaderEpoch;
  // A lost replica can be reported as lost again.
  if (rise === Number(mustRise) || (rise === 1 && lost.length > 0)) return null;
  return `the leader epoch went from ${before.leaderEpoch} to ${after.leaderEpoch}`;
}

function membersProblem(
  before: AppliedPartition,
  after: AppliedPartition,
  minIsr: number,
): string | null {
  const { replicas, isr, elr, leader, lost } = after;
  const members = replicas.filter((id) => isComplete(after, id) && !lost?.includes(id));
  if (members.length !== isr.length + elr.length)
    return 'the ISR and ELR are not distinct replicas that have their logs';
  if (elr.some((id) => !isComplete(before, id))) return 'a lagging replica joined the ELR';
  if (elr.length === 0) return null;
  if (isr.length >= minIsr) return 'the ELR remains, although the ISR can commit without it';
  const isUnclean = before.leader < 0 && leader >= 0 && !isComplete(before, leader);
  return isUnclean ? 'the ELR remains after an unclean election' : null;
}

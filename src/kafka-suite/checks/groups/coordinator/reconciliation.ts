/**
 * Verifies that a KIP-848 heartbeat changes nothing only if nothing is due: the epochs are current,
 * and the member has all of its target that is free. It does not verify the target itself.
 */
import { atRisk } from '../../../../base/mark.ts';
import type { EventHandlers } from '../../../../harness/check/channel.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../../kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { KafkaEvents } from '../../../model/events.ts';
import type { Assigned, ConsumerRecords } from '../../../model/groups/served/consumer-records.ts';
import type { GroupResponse } from '../../../model/groups/served/exchange.ts';
import type { ServedGroup } from '../../../model/groups/served/served-group.ts';
import { topicOf } from '../../../model/incarnations.ts';
import type { CheckContext } from '../../definition.ts';
import { responseEvidence } from './evidence.ts';
import { heartbeatReconciles } from './properties.ts';

/**
 * A successful heartbeat is answered once all earlier records are replicated. If none was
 * replicated since it arrived, the coordinator has decided on the records that the model has.
 */
export const isQuiet = ({ consumer }: ServedGroup, { code, request }: GroupResponse): boolean =>
  request.api === 'ConsumerGroupHeartbeat' &&
  code === errorCode.none &&
  request.generation >= 0 &&
  consumer.changedOrder < request.received.order;

export const indexesOf = (partitions: readonly string[]): number[] =>
  partitions.map((one) => Number(one.slice(one.lastIndexOf('-') + 1)));

export function reconciliationWatch({ groups, report }: CheckContext): EventHandlers<KafkaEvents> {
  const topics = new Set<string>();
  /** A record names an unknown topic by its id, and a deleted topic's name can be used again. */
  const isComparable = (partition: string): boolean =>
    topics.has(topicOf(partition)) && !groups.deletedTopics.has(topicOf(partition));
  return {
    'topic-committed': ({ observation }) => void topics.add(observation.topic),
    'group response'([served, response]) {
      const { group, memberId, node } = response.request;
      const current = served.consumer.assigned.get(memberId);
      if (current === undefined) return noCase;
      let what = dueForClassic(served.consumer, current, response);
      if (isQuiet(served, response)) {
        atRisk(heartbeatReconciles);
        what =
          dueForGroup(served.consumer) ??
          dueForMember(served.consumer, current, response) ??
          dueForTarget(served.consumer, current, isComparable);
      }
      if (what === null) return holds;
      report(heartbeatReconciles, {
        about: { node, group, memberId, what },
        ...{ atUs: response.atUs, partition: null, evidence: [responseEvidence(response)] },
      });
    },
  };
}

/** A classic member of such a group reaches a new epoch only if it is told to rejoin. */
function dueForClassic(
  { changedOrder, groupEpoch }: ConsumerRecords,
  { epoch }: Assigned,
  { code, request }: GroupResponse,
): string | null {
  if (request.api !== 'Heartbeat' || code !== errorCode.none) return null;
  const isBehind =
    request.generation === epoch && epoch < groupEpoch && changedOrder < request.received.order;
  return isBehind ? `it must rejoin to reach epoch ${groupEpoch}` : null;
}

function dueForGroup({ groupEpoch, isEpochBehind, targetEpoch }: ConsumerRecords): string | null {
  if (isEpochBehind) return `members or subscriptions have changed since epoch ${groupEpoch}`;
  return targetEpoch < groupEpoch ? `epoch ${groupEpoch} has no target assignment` : null;
}

function dueForMember(
  { targetEpoch }: ConsumerRecords,
  { assigned, epoch, revoking }: Assigned,
  { body, request }: GroupResponse,
): string | null {
  const { rebalanceTimeoutMs, subscribedTopicNames, topicPartitions } =
    request.body as ConsumerGroupHeartbeatRequest;
  const isFull = rebalanceTimeoutMs >= 0 && subscribedTopicNames && topicPartitions;
  if (isFull && !(body as ConsumerGroupHeartbeatResponse).assignment)
    return 'it sent all fields to get its assignment again';
  if (revoking.length === 0)
    return epoch < targetEpoch ? `it has nothing to revoke before epoch ${targetEpoch}` : null;
  const owned = topicPartitions?.flatMap(({ partitions }) => partitions);
  const hasRevoked = owned !== undefined && !indexesOf(revoking).some((one) => owned.includes(one));
  return hasRevoked ? `it has revoked all but ${assigned.length} partitions` : null;
}

function dueForTarget(
  records: ConsumerRecords,
  { assigned, memberId, revoking }: Assigned,
  isComparable: (partition: string) => boolean,
): string | null {
  const target = records.targets.get(memberId) ?? [];
  const missing = target.filter((one) => !assigned.includes(one));
  const extra = assigned.find((one) => !target.includes(one));
  if (revoking.length > 0 || (missing.length === 0 && extra === undefined)) return null;
  const held = [...records.assigned.values()].flatMap((one) => [...one.assigned, ...one.revoking]);
  if (![...held, ...target].every(isComparable)) return null;
  if (extra !== undefined) return `${extra} is not in its target`;
  const free = missing.find((one) => !held.includes(one));
  return free === undefined ? null : `${free} is in its target and nobody holds it`;
}

/**
 * Verifies that a member's replicated record has what the member requested and what it was told, so
 * that the next coordinator continues from there. It does not verify client ids, hosts or racks.
 */
import { atRisk } from '../../../../base/mark.ts';
import type { EventHandlers } from '../../../../harness/check/channel.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import { assignedIn } from '../../../../kafka/client/group/consumer-protocol.ts';
import type { JoinGroupRequest } from '../../../../kafka/protocol/apis/11-join-group.ts';
import type { SyncGroupResponse } from '../../../../kafka/protocol/apis/14-sync-group.ts';
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../../kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { KafkaEvents } from '../../../model/events.ts';
import type { Subscribed } from '../../../model/groups/served/consumer-records.ts';
import type { GroupResponse } from '../../../model/groups/served/exchange.ts';
import { type Identity, type Range, topicsOf } from '../../../model/groups/served/identities.ts';
import type { JoinResponse } from '../../../model/groups/served/responses.ts';
import type { ServedGroup } from '../../../model/groups/served/served-group.ts';
import type { Report } from '../../contract.ts';
import { listed } from '../protocol/steps.ts';
import { responseEvidence } from './evidence.ts';
import { storedAsAgreed } from './properties.ts';
import { indexesOf, isQuiet } from './reconciliation.ts';

/** A static KIP-848 member leaves with this epoch when it will return. */
const awayEpoch = -2;

export function storedWatch(report: Report): EventHandlers<KafkaEvents> {
  /** By member id, its last successful JoinGroup. */
  const joins = new Map<string, GroupResponse>();
  return {
    'group response'([served, response]) {
      const { atUs, body, code, request } = response;
      const { api, group, memberId, node } = request;
      if (code !== errorCode.none) return noCase;
      if (api === 'JoinGroup') joins.set((body as JoinResponse).memberId, response);
      let what: string | null = null;
      if (api === 'SyncGroup') what = classicMismatch(served, response, joins.get(memberId));
      else if (isQuiet(served, response)) what = consumerMismatch(served, response);
      else if (request.generation === awayEpoch) what = awayMismatch(served, response);
      if (what === null) return holds;
      report(storedAsAgreed, {
        about: { node, group, memberId, what },
        ...{ atUs, partition: null, evidence: [responseEvidence(response)] },
      });
    },
  };
}

const isWithin = (ms: number, range: Range | null): boolean =>
  range === null || (range.leastMs <= ms && ms <= range.mostMs);

function identityMismatch(
  identity: Identity,
  stored: Pick<Subscribed, 'instanceId' | 'rebalanceTimeoutMs' | 'topics'>,
): string | null {
  const { instanceId, rebalanceTimeoutMs, topics } = stored;
  if (instanceId !== identity.instanceId) return `the instance id ${instanceId}`;
  if (!isWithin(rebalanceTimeoutMs, identity.rebalance))
    return `a rebalance timeout of ${rebalanceTimeoutMs} ms`;
  const lacksOne = identity.topics?.some((topic) => !topics.includes(topic));
  return lacksOne === true ? `the topics ${listed(topics)}` : null;
}

function classicMismatch(
  { identities, loaded, node, record }: ServedGroup,
  { body, request: { generation, memberId } }: GroupResponse,
  join: GroupResponse | undefined,
): string | null {
  const share = record?.shares?.find((one) => one.memberId === memberId);
  const identity = identities.get(memberId);
  if (record?.generation !== generation || !share || !identity) return null;
  atRisk(storedAsAgreed);
  const told = assignedIn((body as SyncGroupResponse).assignment);
  if (listed(told.map((one) => `${one.topic}-${one.partition}`)) !== listed(share.assigned))
    return `the assignment ${listed(share.assigned)}`;
  if (!isWithin(share.sessionTimeoutMs, identity.session))
    return `a session timeout of ${share.sessionTimeoutMs} ms`;
  // Another coordinator may have used the same generation number.
  const isOwn = join?.request.node === node && join.sent.order > loaded.order;
  if (isOwn && (join.body as JoinResponse).generationId === generation) {
    const topics = topicsOf(join.request.body as JoinGroupRequest);
    if (listed(topics) !== listed(share.topics)) return `the topics ${listed(share.topics)}`;
  }
  return identityMismatch(identity, share);
}

function awayMismatch(served: ServedGroup, { request, sent }: GroupResponse): string | null {
  const member = served.members.get(request.memberId);
  // A classic successor converts the group.
  if (member === undefined || (served.record?.generation ?? -1) >= 0) return null;
  const mayBeOver = served.timeoutOf(member, sent.localUs) !== null;
  const stored = [...served.consumer.subscribed.values()];
  const isKept = stored.some(({ instanceId }) => instanceId === request.instanceId);
  return isKept || mayBeOver ? null : 'no place for it to return to';
}

function consumerMismatch(served: ServedGroup, { body, request }: GroupResponse): string | null {
  const subscribed = served.consumer.subscribed.get(request.memberId);
  const current = served.consumer.assigned.get(request.memberId);
  const identity = served.identities.get(request.memberId);
  if (!subscribed || !current || !identity) return null;
  atRisk(storedAsAgreed);
  const { assignment, memberEpoch } = body as ConsumerGroupHeartbeatResponse;
  if (memberEpoch !== current.epoch) return `epoch ${current.epoch}, not ${memberEpoch}`;
  const told = assignment?.topicPartitions.flatMap(({ partitions }) => partitions);
  if (told !== undefined && told.sort().join() !== indexesOf(current.assigned).sort().join())
    return `the assignment ${listed(current.assigned)}`;
  const sent = request.body as ConsumerGroupHeartbeatRequest;
  const { pattern, topics } = subscribed;
  if (listed(sent.subscribedTopicNames ?? topics) !== listed(topics))
    return `the topics ${listed(topics)}`;
  if ((sent.subscribedTopicRegex ?? pattern ?? '') !== (pattern ?? ''))
    return `the pattern ${pattern}`;
  if ((sent.serverAssignor ?? subscribed.assignor) !== subscribed.assignor)
    return `the assignor ${subscribed.assignor}`;
  return identityMismatch(identity, subscribed);
}

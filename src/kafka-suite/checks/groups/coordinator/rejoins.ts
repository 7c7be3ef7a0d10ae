/**
 * Verifies that a classic group rebalances when a member of its stored generation joins for a new
 * assignment. It does not verify that the rebalance ends, which `rebalances.ts` does.
 */
import { atRisk, skipped } from '../../../../base/mark.ts';
import type { EventHandlers } from '../../../../harness/check/channel.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import type { MemberShare } from '../../../../kafka/observation.ts';
import type { JoinGroupRequest } from '../../../../kafka/protocol/apis/11-join-group.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { KafkaEvents } from '../../../model/events.ts';
import { subscriptionIn } from '../../../model/groups/served/identities.ts';
import type { JoinResponse } from '../../../model/groups/served/responses.ts';
import type { CheckContext } from '../../definition.ts';
import { memberMayHaveTimedOut } from '../excuses.ts';
import { listed } from '../protocol/steps.ts';
import { responseEvidence } from './evidence.ts';
import { rejoinRebalances } from './properties.ts';

/** The group when a JoinGroup arrived. */
interface Before {
  readonly generation: number;
  readonly change: string | null;
  readonly isSynced: boolean;
}

export function rejoinsWatch(context: CheckContext): EventHandlers<KafkaEvents> {
  const befores = new WeakMap<object, Before>();
  return {
    'receive JoinGroup'({ atUs, node, request }) {
      const join = request as JoinGroupRequest;
      const served = context.served.find(node!, join.groupId);
      // The first rebalance after a downgrade reuses the number of the stored generation.
      if (!served?.record || context.groups.find(join.groupId)?.isHandedDown) return noCase;
      const { generation, protocol, shares } = served.record;
      const share = shares?.find(({ instanceId, memberId }) =>
        join.memberId === ''
          ? instanceId !== null && instanceId === join.groupInstanceId
          : memberId === join.memberId,
      );
      const member = served.members.get(share?.memberId ?? '');
      if (share === undefined || member === undefined) return noCase;
      // The group may have been deleted since, and then uses its generation numbers again.
      if (served.timeoutOf(member, context.served.nodes.localUs(node!, atUs)) !== null)
        return skipped(rejoinRebalances, memberMayHaveTimedOut);
      const isSynced = join.memberId !== '' && member.generation === generation && member.isSynced;
      const change = changeOf(join, share, protocol);
      if (change !== null) atRisk(rejoinRebalances);
      befores.set(join, { generation, change, isSynced });
    },
    'group response'([, response]) {
      const { body, group, node } = response.request;
      const before = befores.get(body as object);
      if (before === undefined || response.code !== errorCode.none) return noCase;
      const { generationId: generation = -1, leader, memberId } = response.body as JoinResponse;
      const isLeader = before.isSynced && leader === memberId;
      const why = before.change ?? (isLeader ? 'it leads the group' : null);
      if (why === null || leader === '' || generation !== before.generation) return holds;
      context.report(rejoinRebalances, {
        about: { node, group, memberId, generation, why },
        ...{ atUs: response.atUs, partition: null, evidence: [responseEvidence(response)] },
      });
    },
  };
}

function changeOf(join: JoinGroupRequest, share: MemberShare, protocol: string | null) {
  const subscription = subscriptionIn(join);
  if (subscription === null) return null;
  if (listed(subscription.topics) !== listed(share.topics)) return 'its topics had changed';
  if (protocol !== 'cooperative-sticky') return null;
  const owned = subscription.ownedPartitions.flatMap(({ partitions, topic }) =>
    partitions.map((index) => `${topic}-${index}`),
  );
  const hasRevoked = share.owned.some(
    (one) => !share.assigned.includes(one) && !owned.includes(one),
  );
  return hasRevoked ? 'it had revoked partitions that nobody has yet' : null;
}

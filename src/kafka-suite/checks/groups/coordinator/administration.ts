/**
 * Verifies that the offsets of a live member are not reset, deleted or expired, and that an offset
 * is removed only for a cause. It does not verify members that subscribe by pattern.
 */
import type { Micros, NodeId } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import type { EventHandlers } from '../../../../harness/check/channel.ts';
import { holds, noCase, reported } from '../../../../harness/check/exit.ts';
import type { KafkaEvents, RpcMessage } from '../../../model/events.ts';
import { topicOf } from '../../../model/incarnations.ts';
import { isOf, type SeenOf } from '../../../model/seen.ts';
import type { CheckContext } from '../../definition.ts';
import { eventEvidence } from '../../evidence.ts';
import { liveGroupProtected, offsetRemovedForCause } from './properties.ts';

export function administrationWatch(context: CheckContext): EventHandlers<KafkaEvents> {
  const { groups, report } = context;
  /** Groups for which a node has received a request to delete something. */
  const asked = new Set<string>();
  const ask = (node: NodeId | undefined, group: string): void => void asked.add(`${node} ${group}`);
  const checkCause = (seen: SeenOf<'offset-committed'>): void => {
    const { coordinator, group, node, partition, removal } = seen.observation;
    if (removal === null || removal.why === 'expired') return noCase;
    atRisk(offsetRemovedForCause);
    const isAsked = removal.why === 'asked';
    if (isAsked ? asked.has(`${node} ${group}`) : groups.deletedTopics.has(topicOf(partition)))
      return holds;
    const why = isAsked ? 'nobody asked for that' : 'its topic was not deleted';
    const place = {
      atUs: seen.atUs,
      partition: coordinator,
      evidence: [eventEvidence(seen)] as const,
    };
    report(offsetRemovedForCause, { about: { group, partition, why }, ...place });
  };
  return {
    'receive OffsetDelete': ({ node, request }: RpcMessage) =>
      ask(node, (request as { groupId: string }).groupId),
    'receive DeleteGroups'({ node, request }: RpcMessage) {
      for (const group of (request as { groupsNames: string[] }).groupsNames) ask(node, group);
    },
    'group record'([, seen]) {
      if (!isOf(seen, 'offset-committed') || seen.observation.found) return noCase;
      checkCause(seen);
      checkLive(context, seen);
    },
  };
}

/** Members count as of their last replicated record, which precedes this one in the log. */
function checkLive({ report, served: all }: CheckContext, seen: SeenOf<'offset-committed'>): void {
  const { coordinator, group, memberId, node, offset, partition, removal, stagedAt } =
    seen.observation;
  const isReset = offset >= 0 && memberId === '' && stagedAt === undefined;
  if (!isReset && (removal === null || removal.why === 'topic-deleted')) return noCase;
  atRisk(liveGroupProtected);
  const served = all.find(node, group);
  if (served === undefined) return holds;
  const localUs: Micros = all.nodes.localUs(node, seen.atUs);
  for (const member of served.members.values()) {
    const { memberId: live, topics } = member.identity;
    if (!served.stored.has(live) || served.causeOfRemoval(member, localUs) !== null) {
      continue; // no case
    }
    if (!isReset && topics?.includes(topicOf(partition)) !== true) continue; // no case
    const what = isReset ? 'reset' : removal?.why === 'asked' ? 'deleted' : 'expired';
    report(liveGroupProtected, {
      about: { group, partition, memberId: live, what },
      ...{ atUs: seen.atUs, partition: coordinator, evidence: [eventEvidence(seen)] },
    });
    return reported;
  }
}

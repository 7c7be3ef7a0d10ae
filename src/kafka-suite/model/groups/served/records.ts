/** Applies what a replicated record shows about a group on the coordinator that reported it. */
import type { SeenKept } from '../group-log.ts';
import type { Moment } from './exchange.ts';
import type { ServedGroup, ServedMember } from './served-group.ts';

/** Returns the members that the record drops. A change of protocol adds them again at once. */
export function applyRecord(served: ServedGroup, seen: SeenKept, now: Moment): ServedMember[] {
  const { observation } = seen;
  const { members, revoking, stored } = served;
  served.consumer.apply(seen, now.order);
  const store = (memberId: string, generation: number): void => {
    stored.set(memberId, generation);
    const member = members.get(memberId);
    if (member !== undefined) member.heardUs = now.localUs;
  };
  const drop = (memberId: string): ServedMember[] => {
    revoking.delete(memberId);
    const member = stored.delete(memberId) ? members.get(memberId) : undefined;
    return member === undefined ? [] : [member];
  };
  switch (observation.kind) {
    case 'offset-committed':
      served.offsets.set(observation.partition, { offset: observation.offset, order: now.order });
      return [];
    case 'member-subscribed':
      return observation.isMember ? [] : drop(observation.memberId);
    case 'member-assigned': {
      const { epoch, memberId } = observation;
      if (epoch === -1) return [];
      store(memberId, -1);
      if (observation.revoking.length > 0) revoking.set(memberId, now.localUs);
      else revoking.delete(memberId);
      return [];
    }
    case 'group-generation': {
      served.record = observation;
      const present = new Set(observation.members);
      const absent = [...stored].filter(([id, generation]) => generation >= 0 && !present.has(id));
      for (const memberId of present) store(memberId, observation.generation);
      return absent.flatMap(([memberId]) => drop(memberId));
    }
    default:
      return [];
  }
}

/** A member that a coordinator has removed, and what justifies that. */
import type { Micros } from '../../../../base/ids.ts';
import type { SeenKept } from '../group-log.ts';
import type { GroupResponse, Moment } from './exchange.ts';
import type { RemovalCause, ServedGroup, ServedMember } from './served-group.ts';

export interface Removal {
  readonly served: ServedGroup;
  readonly member: ServedMember;
  readonly atUs: Micros;
  readonly localUs: Micros;
  /** Null if nothing justifies it. */
  readonly cause: RemovalCause | null;
  readonly shownBy: GroupResponse | SeenKept;
}

export function removalOf(
  served: ServedGroup,
  member: ServedMember,
  shownBy: Removal['shownBy'],
  { localUs }: Moment,
): Removal {
  const cause = served.causeOfRemoval(member, localUs);
  const isSpared = cause === 'rebalance timeout' && hasOnlyMissedJoin(member, shownBy);
  return { served, member, atUs: shownBy.atUs, localUs, cause: isSpared ? null : cause, shownBy };
}

/** A static member that does not rejoin is still in the next generation (KIP-345). */
function hasOnlyMissedJoin(member: ServedMember, shownBy: Removal['shownBy']): boolean {
  if (member.identity.instanceId === null || !member.isSynced || member.generation < 0)
    return false;
  if (!('request' in shownBy) || shownBy.request.api !== 'JoinGroup') return false;
  return (shownBy.body as { generationId?: number }).generationId === member.generation + 1;
}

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
  return { served, member, atUs: shownBy.atUs, localUs, cause, shownBy };
}

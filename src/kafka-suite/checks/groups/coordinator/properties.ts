/** Properties of a group coordinator: sessions, fencing, rebalances and administration. */
import { diagnostic } from '../../property.ts';

type OnNode = { node: number; group: string };
type OfMember = OnNode & { memberId: string };
type OfRequest = OfMember & { api: string; generation: number };

export const noEarlyEviction = diagnostic({
  name: 'no-early-eviction',
  dependsOn: 'time',
  headline: 'A live member is evicted',
  sentence: 'a coordinator removed a member that had not left, been replaced or missed a timeout',
  risk: 'a coordinator removes a member',
  say: (c: OfMember & { silentMs: number; sessionMs: number; rebalanceLeftMs?: number }) =>
    `node ${c.node} removed ${c.memberId} from group ${c.group} ${c.silentMs} ms after its last ` +
    `heartbeat, although its session lasts ${c.sessionMs} ms`,
});

export const evictedInTime = diagnostic({
  name: 'evicted-in-time',
  dependsOn: 'time',
  headline: 'A member stays after its timeout',
  sentence: 'a coordinator kept a member after its session or rebalance timeout',
  risk: 'a member misses a timeout',
  say: (c: OfMember & { timeout: string; lateMs: number }) =>
    `node ${c.node} still has ${c.memberId} in group ${c.group} ${c.lateMs} ms after its ` +
    `${c.timeout} timeout`,
});

export const staleMemberRejected = diagnostic({
  name: 'stale-member-rejected',
  headline: 'A stale member is accepted',
  sentence: 'a coordinator accepted a request from a removed member or an old generation',
  risk: 'a removed member, or one of an old generation, sends a request',
  say: (c: OfRequest & { why: string }) =>
    `node ${c.node} accepted ${c.api} from ${c.memberId} of group ${c.group} in generation ` +
    `${c.generation}, although ${c.why}`,
});

export const noFalseFencing = diagnostic({
  name: 'no-false-fencing',
  headline: 'A current member is fenced',
  sentence: 'a coordinator rejected the generation or epoch that it had last given to a member',
  risk: 'a member sends a request with its current generation or epoch',
  say: (c: OfRequest & { error: string }) =>
    `node ${c.node} responded to ${c.api} from ${c.memberId} of group ${c.group} with ` +
    `${c.error}, although ${c.generation} is its current generation`,
});

export const rebalanceStarts = diagnostic({
  name: 'rebalance-starts',
  headline: 'A group does not rebalance',
  sentence: 'a classic group did not start a rebalance when a member left',
  risk: 'a member sends Heartbeat or SyncGroup after another member has left',
  say: (c: OnNode & { generation: number }) =>
    `node ${c.node} reports generation ${c.generation} of group ${c.group} as stable, although ` +
    'one of its members has left',
});

export const noNeedlessRebalance = diagnostic({
  name: 'no-needless-rebalance',
  headline: 'A group rebalances without a reason',
  sentence: 'a classic group rebalanced although at most a static member had returned unchanged',
  risk: 'a member of a classic group that nothing has disturbed sends a heartbeat',
  say: (c: OnNode & { generation: number }) =>
    `node ${c.node} ends generation ${c.generation} of group ${c.group}, although no member ` +
    'joined, left or timed out',
});

export const rebalanceEnds = diagnostic({
  name: 'rebalance-ends',
  dependsOn: 'time',
  headline: 'A rebalance takes too long',
  sentence: 'a classic rebalance went on after all members had joined, or after its timeout',
  risk: 'a member joins a classic group',
  say: (c: OnNode & { waitedMs: number; what: string }) =>
    `node ${c.node} kept members of group ${c.group} waiting for ${c.waitedMs} ms, although ${c.what}`,
});

export const generationKeepsAssignment = diagnostic({
  name: 'generation-keeps-assignment',
  headline: 'An assignment changes without a rebalance',
  sentence: "a member's stored assignment changed within one generation",
  risk: 'a generation is stored again, because a static member has returned',
  appliesWhen: 'groups-stay',
  say: (c: { group: string; generation: number; memberId: string; before: string; now: string }) =>
    `in generation ${c.generation} of group ${c.group}, ${c.memberId} had [${c.before}] and now has [${c.now}]`,
});

export const liveGroupProtected = diagnostic({
  name: 'live-group-protected',
  headline: "A live member's offset is changed",
  sentence: 'an offset was reset, deleted or expired while a live member depended on it',
  risk: 'an offset is reset, deleted or expired',
  say: (c: { group: string; partition: string; memberId: string; what: string }) =>
    `the offset of ${c.partition} in group ${c.group} was ${c.what} while ${c.memberId} was a member`,
});

export const offsetRemovedForCause = diagnostic({
  name: 'offset-removed-for-cause',
  headline: 'A committed offset is deleted without a cause',
  sentence: 'an offset was deleted although nobody asked for that and its topic still existed',
  risk: 'an offset is deleted',
  say: (c: { group: string; partition: string; why: string }) =>
    `the offset of ${c.partition} in group ${c.group} was deleted, although ${c.why}`,
});

export const fetchReturnsCommitted = diagnostic({
  name: 'fetch-returns-committed',
  headline: 'OffsetFetch returns a wrong offset',
  sentence: 'a coordinator returned an offset other than the newest one that it had replicated',
  risk: 'a client fetches a committed offset',
  say: (c: OnNode & { partition: string; offset: number; why: string }) =>
    `node ${c.node} returned offset ${c.offset} of ${c.partition} for group ${c.group}, but ${c.why}`,
});

export const storedAsAgreed = diagnostic({
  name: 'stored-as-agreed',
  headline: 'A coordinator stores something else than it agreed to',
  sentence:
    "a member's replicated settings, subscription or assignment differed from its request or " +
    'from the response',
  risk: 'a coordinator responds to a member whose record is replicated',
  say: (c: OfMember & { what: string }) =>
    `node ${c.node} accepted ${c.memberId} of group ${c.group}, but its log has ${c.what}`,
});

export const heartbeatReconciles = diagnostic({
  name: 'heartbeat-reconciles',
  headline: 'A coordinator holds a member back',
  sentence: 'a KIP-848 heartbeat did not move its group or member towards the target assignment',
  risk: 'a KIP-848 heartbeat changes nothing',
  say: (c: OfMember & { what: string }) =>
    `node ${c.node} changed nothing for a heartbeat of ${c.memberId} of group ${c.group}, ` +
    `although ${c.what}`,
});

export const rejoinRebalances = diagnostic({
  name: 'rejoin-rebalances',
  headline: 'A group keeps an outdated assignment',
  sentence: 'a JoinGroup that requires a new assignment was answered with the current generation',
  risk: 'a member of a stable group joins as its leader, or with other topics or partitions',
  say: (c: OfMember & { generation: number; why: string }) =>
    `node ${c.node} kept generation ${c.generation} of group ${c.group} when ${c.memberId} ` +
    `joined, although ${c.why}`,
});

/** Properties of consumer groups: ownership, committed offsets and processing. */
import { diagnostic, fromLoss, guarantee } from '../property.ts';

export * from './coordinator/properties.ts';
export * from './members/properties.ts';
export {
  memberFollowsCoordinator,
  memberReportsItsState,
  memberTracksSession,
} from './protocol/properties.ts';

/** A coordinator that lost part of its partition's log knows less than was committed. */
export const fromLostLog = [
  ...fromLoss,
  'leader-completeness',
  'candidate-completeness',
  'log-matching',
] as const;

type OffsetCase = { group: string; partition: string };

export const committedOffsetDurable = guarantee({
  name: 'committed-offset-durable',
  headline: 'A committed offset is lost',
  sentence:
    'a committed offset was lost or moved backward without a later commit, expiry or deletion',
  risk: 'a coordinator loads a committed offset, or a member fetches one',
  appliesWhen: 'groups-stay',
  follows: fromLostLog,
  say: (c: OffsetCase & { owed: number; told: number; how: string }) =>
    `group ${c.group} committed offset ${c.owed} of ${c.partition}, but ` +
    (c.told < 0 ? `${c.how} none` : `${c.how} offset ${c.told}`),
});

export const offsetExpiresDue = diagnostic({
  name: 'offset-expires-due',
  dependsOn: 'time',
  headline: 'A committed offset expires too early',
  sentence:
    'a committed offset expired before its retention time, or while the group could still need it',
  risk: 'an offset expires',
  appliesWhen: 'always',
  say: (c: OffsetCase & { why: string; ageMs: number; retentionMs: number }) =>
    `offset of ${c.partition} in group ${c.group} expired after ${c.ageMs} of ` +
    `${c.retentionMs} ms: ${c.why}`,
});

export const deletedGroupGone = guarantee({
  name: 'deleted-group-gone',
  headline: 'A deleted group still has offsets',
  sentence: "a group's offset survived the acknowledged deletion of the group",
  risk: 'a group with committed offsets is deleted',
  appliesWhen: 'groups-stay',
  follows: fromLostLog,
  say: (c: OffsetCase & { offset: number }) =>
    `group ${c.group} was deleted, but its coordinator still has offset ${c.offset} of ` +
    `${c.partition}`,
});

export const noStaleCommit = diagnostic({
  name: 'no-stale-commit',
  headline: 'A stale commit is accepted',
  sentence: 'a commit from a fenced member or an old generation was accepted',
  risk: "a member commits after the group's first generation",
  appliesWhen: 'groups-stay',
  follows: fromLostLog,
  say: (c: OffsetCase & { memberId: string; signed: number; current: number; why: string }) =>
    `group ${c.group} accepted a commit for ${c.partition} from ${c.memberId} with epoch ` +
    `${c.signed}, although ${c.why}${c.current < 0 ? '' : ` (epoch ${c.current})`}`,
});

export const noCommitPastRead = guarantee({
  name: 'no-commit-past-read',
  headline: 'A member commits past records that it never received',
  sentence: 'a member committed past a record that it never received',
  risk: 'a member commits',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: OffsetCase & { by: string; offset: number; missed: number }) =>
    `${c.by} of group ${c.group} committed offset ${c.offset} of ${c.partition} but never ` +
    `received offset ${c.missed}`,
});

export const commitsBeforeRevoking = guarantee({
  name: 'commits-before-revoking',
  headline: 'A member gives up a partition without committing',
  sentence:
    'an auto-committing member gave up a partition in a normal revocation without ' +
    'committing all records it had received',
  risk: 'an auto-committing member gives up a partition from which it received records',
  // Behind an unclean election a reader goes back to where the log was cut, and commits that.
  appliesWhen: 'committed-stays',
  say: (c: OffsetCase & { by: string; committed: number; behind: number }) =>
    `${c.by} of group ${c.group} gave up ${c.partition} after offset ${c.behind - 1}, and ` +
    (c.committed < 0 ? 'had committed nothing' : `had committed offset ${c.committed}`),
});

export const noReprocessingPastCommit = guarantee({
  name: 'no-reprocessing-past-commit',
  headline: 'A member does not start at the committed offset',
  sentence: "the new owner of a partition did not start at the group's committed offset",
  risk: 'a member starts to read a partition with a committed offset',
  appliesWhen: 'groups-stay',
  follows: fromLoss,
  say: (c: OffsetCase & { by: string; committed: number; began: number }) =>
    `${c.by} of group ${c.group} started ${c.partition} at offset ${c.began}, but the ` +
    `committed offset is ${c.committed}`,
});

export const exclusiveOwnership = guarantee({
  name: 'exclusive-ownership',
  headline: 'Two members own one partition',
  sentence: 'two members of a group owned the same partition at the same time',
  risk: 'a partition moves between members of a group',
  appliesWhen: 'groups-stay',
  follows: fromLostLog,
  say: (c: OffsetCase & { first: string; second: string }) =>
    `${c.first} and ${c.second}, both members of group ${c.group}, own ${c.partition}`,
});

export const legalAssignment = diagnostic({
  name: 'legal-assignment',
  headline: 'An assignment is invalid',
  sentence:
    'an assignment gave a partition to two members, or to a member that is not subscribed to it',
  risk: "a group's partitions are assigned",
  appliesWhen: 'always',
  say: (c: OffsetCase & { epoch: number; first: string; second: string }) =>
    `in epoch ${c.epoch} of group ${c.group}, ${c.partition} is assigned to ${c.first}` +
    (c.second === '' ? ', which is not subscribed to it' : ` and to ${c.second}`),
});

export const memberEpochMonotonic = diagnostic({
  name: 'member-epoch-monotonic',
  headline: "A group's epoch decreases",
  sentence: "a group's generation, a group epoch or a member epoch decreased",
  risk: "a group's second or later generation or epoch is replicated",
  appliesWhen: 'groups-stay',
  follows: fromLostLog,
  say: (c: { group: string; whose: string; before: number; now: number }) =>
    `${c.whose} of group ${c.group} was ${c.before}, then ${c.now}`,
});

export const balanced = diagnostic({
  name: 'balanced',
  headline: 'An assignment is unbalanced',
  sentence:
    "members' partition counts differed by more than one, although the assignor guarantees " +
    'balance',
  risk: 'partitions are assigned to several members with the same subscription',
  appliesWhen: 'always',
  say: (c: { group: string; epoch: number; assignor: string; most: number; least: number }) =>
    `in epoch ${c.epoch} of group ${c.group}, ${c.assignor} assigns ${c.most} partitions ` +
    `to one member and ${c.least} to another`,
});

export const sticky = diagnostic({
  name: 'sticky',
  headline: 'Partitions move unnecessarily',
  sentence: 'a sticky assignor moved more partitions than necessary',
  risk: 'a sticky assignor reassigns partitions among members that already own some',
  appliesWhen: 'always',
  say: (c: { group: string; epoch: number; assignor: string; kept: number; mightKeep: number }) =>
    `in epoch ${c.epoch} of group ${c.group}, ${c.assignor} leaves ${c.kept} partitions in ` +
    `place, although ${c.mightKeep} could stay`,
});

export const groupConverges = guarantee({
  name: 'group-converges',
  dependsOn: 'time',
  headline: 'A group does not stabilize',
  sentence: 'after healing, a group did not stabilize within the time limit',
  risk: 'a group has live members and unowned partitions when the cluster becomes healthy',
  appliesWhen: 'always',
  say: (c: { group: string; obstacle: string; withinMs: number }) =>
    `${c.withinMs} ms after the cluster became healthy, in group ${c.group}: ${c.obstacle}`,
});

export const closeReturns = diagnostic({
  name: 'close-returns',
  dependsOn: 'time',
  headline: 'A consumer does not close',
  sentence: "a consumer's close() did not return within its timeout",
  risk: 'a consumer is closed',
  appliesWhen: 'always',
  say: (c: { by: string; group: string; withinMs: number; tookMs: number }) =>
    `${c.by} closed its consumer of group ${c.group} with a timeout of ${c.withinMs} ms` +
    (c.tookMs < 0 ? ', and the call never returned' : `, and the call took ${c.tookMs} ms`),
});

export const noSilentZombie = diagnostic({
  name: 'no-silent-zombie',
  dependsOn: 'time',
  headline: 'An evicted member keeps consuming',
  sentence: 'a member kept consuming long after its group had evicted it',
  risk: 'a member is evicted while it owns partitions',
  appliesWhen: 'always',
  say: (c: OffsetCase & { by: string; sinceMs: number; withinMs: number }) =>
    `${c.by} was evicted from group ${c.group} and read ${c.partition} ${c.sinceMs} ms ` +
    `later; it should have noticed within ${c.withinMs} ms`,
});

export const respondsAfterReplication = diagnostic({
  name: 'responds-after-replication',
  sentence:
    'a broker sent an assignment, acknowledged a transaction marker or acted on a ' +
    'coordinator record before it was replicated',
  risk: 'a member receives its assignment, or a marker is acknowledged',
  appliesWhen: 'groups-stay',
  follows: fromLostLog,
  say: (c: { node: number; api: string; what: string }) =>
    `node ${c.node} responded to ${c.api} with success before ${c.what} was replicated`,
});

export const assignedAsJoined = diagnostic({
  name: 'assigned-as-joined',
  sentence: 'a generation started with a member that the group leader did not know about',
  risk: 'a group leader sends an assignment',
  say: (c: { group: string; generation: number; memberId: string }) =>
    `generation ${c.generation} of group ${c.group} includes ${c.memberId}, which the ` +
    'group leader did not know about',
});

export const ownedPartitionsMatchGeneration = diagnostic({
  name: 'owned-partitions-match-generation',
  sentence: 'a member claimed partitions from a generation in which it received no assignment',
  risk: 'a member rejoins while it owns partitions',
  say: (c: { group: string; memberId: string; generation: number }) =>
    `${c.memberId} of group ${c.group} claimed partitions from generation ${c.generation}, ` +
    'whose assignment it never received',
});

export const staleRequestsFenced = diagnostic({
  name: 'stale-requests-fenced',
  sentence: 'a member was fenced for a stale epoch although it rejoined with epoch 0',
  risk: 'a known member rejoins with epoch 0',
  say: (c: { node: number; group: string; memberId: string }) =>
    `node ${c.node} fenced ${c.memberId}, which joined group ${c.group} with epoch 0`,
});

export const loadedAsWritten = diagnostic({
  name: 'loaded-as-written',
  headline: 'A coordinator loads different state than was written',
  sentence:
    'a coordinator loaded a group record with different contents than its predecessor wrote',
  risk: 'a coordinator loads a record that another coordinator wrote',
  appliesWhen: 'committed-stays',
  follows: fromLostLog,
  say: (c: { partition: string; node: number; offset: number; written: string; loaded: string }) =>
    `node ${c.node} loads ${c.loaded} from offset ${c.offset} of ${c.partition}, where ` +
    `${c.written} was written`,
});

type Processed = { group: string; partition: string; offset: number; by: string };

export const processedAtLeastOnce = guarantee({
  name: 'processed-at-least-once',
  headline: 'A group skips a record',
  sentence: 'a group committed past a record that none of its members processed',
  risk: 'a partition changes owner within a group',
  appliesWhen: 'processes-all',
  follows: fromLoss,
  say: (c: Processed & { committed: number }) =>
    `${c.by} of group ${c.group} committed offset ${c.committed} of ${c.partition}, but no ` +
    `member processed offset ${c.offset}`,
});

export const processedOnce = guarantee({
  name: 'processed-once',
  headline: 'A group processes a record twice',
  sentence: 'members of a group processed the same record twice',
  risk: 'a partition changes owner within a group',
  appliesWhen: 'processes-once',
  follows: fromLoss,
  say: (c: Processed & { before: string }) =>
    `${c.before} of group ${c.group} processed offset ${c.offset} of ${c.partition}, and ` +
    `${c.by} processed it again`,
});

/** Properties of the built-in member's side of the group protocols. */
import { diagnostic } from '../../property.ts';

export type MemberCase = { group: string; by: string; what: string };

const say = (c: MemberCase): string => `${c.by} of group ${c.group} ${c.what}`;

export const memberReportsItsState = diagnostic({
  name: 'member-reports-its-state',
  headline: 'A member misinforms its coordinator',
  sentence: "a member's request had the wrong epoch, settings, subscription or owned partitions",
  risk: 'a member sends JoinGroup or ConsumerGroupHeartbeat',
  say,
});

export const memberFollowsCoordinator = diagnostic({
  name: 'member-follows-coordinator',
  headline: 'A member ignores its coordinator',
  sentence:
    'a member did not apply its assignment, rejoin, stop when it was fenced, or look for a ' +
    'coordinator that had moved',
  risk: 'a member receives an assignment',
  say,
});

export const memberTracksSession = diagnostic({
  name: 'member-tracks-session',
  dependsOn: 'time',
  headline: 'A member mistimes its session',
  sentence:
    'a member sent a heartbeat late, kept partitions after its session, or dropped them without ' +
    'a cause',
  risk: 'a member sends a heartbeat while it owns partitions',
  say,
});

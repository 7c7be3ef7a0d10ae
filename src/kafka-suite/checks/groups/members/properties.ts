/** Properties of the members of a group: progress, timeouts, commits and leaving. */
import { diagnostic, fromLoss, guarantee } from '../../property.ts';

type OfMember = { group: string; by: string };

export const groupKeepsConsuming = guarantee({
  name: 'group-keeps-consuming',
  dependsOn: 'time',
  headline: 'A group stops consuming',
  sentence: 'in a healthy cluster, a group did not consume and commit a partition to its end',
  risk: 'a member owns a partition with records when the cluster is healthy',
  appliesWhen: 'groups-stay',
  follows: fromLoss,
  say: (c: OfMember & { partition: string; offset: number; withinMs: number }) =>
    `${c.by} of group ${c.group} owns ${c.partition}, but did not get past offset ${c.offset} ` +
    `within ${c.withinMs} ms`,
});

export const memberKeepsSession = diagnostic({
  name: 'member-keeps-session',
  dependsOn: 'time',
  headline: 'A member loses its partitions without a fault',
  sentence: 'a member that kept polling lost its partitions in a healthy cluster',
  risk: 'a member owns partitions for longer than its session in a healthy cluster',
  say: (c: OfMember & { calmMs: number }) =>
    `${c.by} of group ${c.group} lost its partitions ${c.calmMs} ms after the group had stabilized`,
});

export const leavesOnClose = diagnostic({
  name: 'leaves-on-close',
  dependsOn: 'time',
  headline: 'A member does not leave correctly',
  sentence: 'a dynamic member closed without leaving its group, or a static classic member left it',
  risk: 'a member closes in a healthy cluster',
  say: (c: OfMember & { isStatic: boolean }) =>
    c.isStatic
      ? `static member ${c.by} left group ${c.group} when it closed`
      : `${c.by} closed without leaving group ${c.group}`,
});

export const stalledMemberYields = diagnostic({
  name: 'stalled-member-yields',
  dependsOn: 'time',
  headline: 'A stalled member keeps its partitions',
  sentence: 'a member kept its partitions long after it had exceeded max.poll.interval.ms',
  risk: 'a member processes records for longer than max.poll.interval.ms',
  say: (c: OfMember & { partition: string; busyMs: number; withinMs: number }) =>
    `${c.by} of group ${c.group} did not poll for ${c.busyMs} ms, and still owned ${c.partition} ` +
    `after ${c.withinMs} ms`,
});

export const commitsInOrder = guarantee({
  name: 'commits-in-order',
  headline: 'A commit overtakes an earlier one',
  sentence: "a member's commit was acknowledged before one that it had made earlier",
  risk: 'a member commits while an earlier commit is in flight',
  say: (c: OfMember & { partition: string; offset: number }) =>
    `${c.by} of group ${c.group} had a later commit acknowledged before its commit of offset ` +
    `${c.offset} of ${c.partition}`,
});

export const commitsAfterProcessing = guarantee({
  name: 'commits-after-processing',
  headline: 'A member commits records that it is still processing',
  sentence: 'an at-least-once member committed records before it had processed them',
  risk: 'a member that commits after processing, or automatically, takes time to process records',
  appliesWhen: 'processes-all',
  say: (c: OfMember & { partition: string; offset: number }) =>
    `${c.by} of group ${c.group} committed offset ${c.offset} of ${c.partition} while it was still processing the records before it`,
});

export const onlyOwnerCommits = diagnostic({
  name: 'only-owner-commits',
  headline: "A member commits another member's partition",
  sentence: 'a member committed an offset of a partition that was assigned to another member',
  risk: 'a member commits an assigned partition',
  appliesWhen: 'groups-stay',
  say: (c: { group: string; partition: string; offset: number; memberId: string; owner: string }) =>
    `${c.memberId} of group ${c.group} committed offset ${c.offset} of ${c.partition}, which is ` +
    `assigned to ${c.owner}`,
});

/** A group that gets nothing done breaks no safety property, so its trial is not a pass. */
import type { Micros, Offset } from '../../../../base/ids.ts';
import { skipped } from '../../../../base/mark.ts';
import { secondsToMicros } from '../../../../base/time.ts';
import type { Excuse } from '../../../../harness/check/excuse.ts';
import { TopicPattern } from '../../../../kafka/client/group/topic-pattern.ts';
import { type GroupWorkload, groupsOf } from '../../../config/group.ts';
import { type Stay, subscriptionOf } from '../../../history/groups.ts';
import { topicOf } from '../../../model/incarnations.ts';
import type { ClusterSetting } from '../../../run/setting.ts';
import { topicReplaced, unsubscribed } from '../excuses.ts';
import { groupKeepsConsuming } from '../properties.ts';

const stepUs = secondsToMicros(1);
/** A group that has just got its first partitions still needs time to receive records. */
const startUs = secondsToMicros(10);

/** Faults can keep a group idle until healing, so it gets this long to start. */
export async function awaitIdleGroups(experiment: ClusterSetting, withinUs: Micros): Promise<void> {
  const { world } = experiment;
  const deadlineUs = world.now + withinUs;
  let untilUs = world.now;
  while (world.now < deadlineUs) {
    if (whyGroupIsIdle(experiment) !== null) untilUs = world.now + startUs;
    if (world.now >= untilUs) break;
    await experiment.runUntil(world.now + stepUs);
  }
  countExcusedGroups(experiment);
}

/** The cause and the remedy for the first such group of the built-in client; null if none is. */
export function whyGroupIsIdle(experiment: ClusterSetting): string | null {
  for (const group of ownGroupsOf(experiment)) {
    const symptom = symptomOf(experiment, group);
    if (typeof symptom === 'string') return `group ${group.name} ${symptom}: ${remedyFor(group)}`;
  }
  return null;
}

function countExcusedGroups(experiment: ClusterSetting): void {
  for (const group of ownGroupsOf(experiment)) {
    const symptom = symptomOf(experiment, group);
    if (symptom !== null && typeof symptom !== 'string') skipped(groupKeepsConsuming, symptom);
  }
}

const ownGroupsOf = ({ plan: { workload } }: ClusterSetting): readonly GroupWorkload[] =>
  workload.client === undefined ? groupsOf(workload) : [];

/** Whether every topic that its members subscribed to has been deleted at some time. */
function lostItsTopics({ history, model, scenario }: ClusterSetting, group: string): boolean {
  const subscriptions = history.groups.stays.flatMap((one) =>
    one.group === group ? one.subscriptions : [],
  );
  const all = scenario.topics.map(({ name }) => name);
  const topics = subscriptions.flatMap(({ topics, pattern }) =>
    pattern === null ? topics : all.filter((one) => new TopicPattern(pattern).matches(one)),
  );
  return topics.length > 0 && topics.every((one) => model.groups.deletedUs.has(one));
}

function isSubscribed(stays: readonly Stay[], group: string, topic: string): boolean {
  const last = new Map(stays.filter((one) => one.group === group).map((one) => [one.by, one]));
  return [...last.values()]
    .flatMap((one) => subscriptionOf(one) ?? [])
    .some(({ topics, pattern }) =>
      pattern === null ? topics.includes(topic) : new TopicPattern(pattern).matches(topic),
    );
}

function symptomOf(
  experiment: ClusterSetting,
  { name: group }: GroupWorkload,
): string | Excuse | null {
  const { history, model } = experiment;
  const { commits, ownership, stays } = history.groups;
  const isOwn = ({ stay }: { stay: number | null }): boolean => stays[stay ?? -1]?.group === group;
  if (!ownership.some((one) => isOwn(one) && one.partitions.length > 0))
    return lostItsTopics(experiment, group) ? topicReplaced : 'was never assigned a partition';
  const firstRead = new Map<string, Offset>();
  for (const { partition, offsets } of history.polls.filter(isOwn))
    firstRead.set(partition, Math.min(offsets[0]!, firstRead.get(partition) ?? Infinity));
  if (firstRead.size === 0) return null;
  const isProgress = ({ partition, offset }: { partition: string; offset: Offset }): boolean =>
    offset > (firstRead.get(partition) ?? Infinity);
  // A commit whose response came too late counts if the coordinator has stored it.
  const stored = [...(model.groups.find(group)?.highestOffsets ?? [])];
  const hasProgressed =
    commits.some((one) => isOwn(one) && one.outcome === 'ok' && one.offsets.some(isProgress)) ||
    stored.some(([partition, offset]) => isProgress({ partition, offset }));
  if (hasProgressed) return null;
  const left = [...firstRead.keys()].filter((one) => !history.incarnations.isDeleted(one));
  if (left.length === 0) return topicReplaced;
  const mayCommit = left.some((one) => isSubscribed(stays, group, topicOf(one)));
  return mayCommit ? 'received records but never committed one' : unsubscribed;
}

function remedyFor(group: GroupWorkload): string {
  const exceeds = (
    time: 'processingMs' | 'listenerMs',
    limit: 'maxPollIntervalMs' | 'transactionTimeoutMs',
  ): string | null =>
    (group[time] ?? 0) < group[limit]
      ? null
      : `${time} (${group[time]}) is not below ${limit} (${group[limit]}); ` +
        `lower ${time} or raise ${limit}`;
  return (
    exceeds('processingMs', 'maxPollIntervalMs') ??
    exceeds('listenerMs', 'maxPollIntervalMs') ??
    (group.commits === 'with-results' ? exceeds('processingMs', 'transactionTimeoutMs') : null) ??
    'the cause is unknown; check its topics, assignors and timeouts'
  );
}

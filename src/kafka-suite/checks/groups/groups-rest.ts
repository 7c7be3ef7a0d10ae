/**
 * Verifies that groups finish rebalancing once the cluster is healthy. It does not verify that they
 * then consume, which `catch-up.ts` does.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, secondsToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { TopicPattern } from '../../../kafka/client/group/topic-pattern.ts';
import { groupsOf } from '../../config/group.ts';
import type { Stay } from '../../history/groups.ts';
import { Beliefs } from '../../model/groups/beliefs.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { type GroupObstacle, obstacleToRest, restWithinUs } from './converging.ts';
import { groupConverges } from './properties.ts';

/** How often it is looked. */
const stepUs = secondsToMicros(0.5);

export async function groupsRest(experiment: ClusterSetting): Promise<void> {
  const { history, incarnations, model, report, view, world } = experiment;
  if (history.groups.stays.length === 0) return noCase;
  const beliefs = new Beliefs(history.groups);
  const partitionsOf = (topic: string): string[] =>
    [...view.partitions.values()].flatMap(({ partition, topicId }) => {
      const name = incarnations.nameOfPartition(partition, topicId);
      return topicOf(partition) === topic && !incarnations.isDeleted(name) ? [name] : [];
    });
  const { client, versionsBack } = experiment.plan.workload;
  const matching = (source: string, { protocol }: Stay): string[] => {
    // Other clients, and old versions of KIP-848, do not look for new topics.
    if (client !== undefined || (protocol === 'consumer' && versionsBack > 0)) return [];
    const pattern = new TopicPattern(source);
    const topics = [...view.partitions.values()].map(({ partition }) => topicOf(partition));
    return topics.filter((topic) => !topic.startsWith('__') && pattern.matches(topic));
  };
  const obstacleNow = (): GroupObstacle | null => {
    beliefs.advance();
    return obstacleToRest(history.groups, { beliefs, logs: model.groups, partitionsOf, matching });
  };
  let left = obstacleNow();
  if (left !== null) atRisk(groupConverges);
  const withinUs = groupsWithinUs(experiment);
  const deadlineUs = world.now + withinUs;
  while (left !== null && world.now < deadlineUs) {
    await experiment.runUntil(Math.min(deadlineUs, world.now + stepUs));
    left = obstacleNow();
  }
  if (left === null) return holds;
  const finding = {
    about: { ...left, withinMs: microsToMs(withinUs) },
    atUs: world.now,
    partition: null,
    group: left.group,
    evidence: model.standing.proof(null),
  };
  const isLate = await experiment.recovers(groupConverges, withinUs, () => obstacleNow() !== null);
  report(groupConverges, { ...finding, isLate });
}

/** How long the groups of this trial may take to stabilize. */
export function groupsWithinUs({ history, model, plan }: ClusterSetting): Micros {
  const ages = groupsOf(plan.workload).map((group) => group.metadataMaxAgeMs);
  const sessions = (plan.activities ?? []).map((one) =>
    one.kind === 'alter-group' ? Number(one.configs['consumer.session.timeout.ms'] ?? 0) : 0,
  );
  return restWithinUs(history.groups, model.groups, Math.max(0, ...ages), Math.max(0, ...sessions));
}

/**
 * Verifies that in a healthy cluster each member and partition of a share group gets an assignment,
 * and that the group completes the records that the logs have. So a released or expired record must
 * come again. The deadline starts again whenever the group completes a record, so it does not
 * verify a rate.
 */
import type { Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds } from '../../../harness/check/exit.ts';
import { topicOf } from '../../model/incarnations.ts';
import { Completion, isComplete } from '../../model/share/completion.ts';
import type { PartitionFacts, ShareGroupFacts } from '../../model/share/facts.ts';
import type { ShareTraffic } from '../../model/share/traffic.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { keepsConsuming, type OfShareGroup } from './properties.ts';

const stepUs = 500_000;
/** Kafka repeats a failed initialization after 30 s, and its requests time out after as long. */
const retriesUs = 60_000_000;

export async function shareGroupCatchesUp(
  trial: ClusterSetting,
  traffic: ShareTraffic,
  group: ShareGroupFacts,
  topics: readonly string[],
): Promise<void> {
  const { world, view, model, cluster } = trial;
  const ends = new Map<PartitionFacts, Offset>();
  for (const { partition, topicId } of view.partitions.values()) {
    if (!topics.includes(topicOf(partition))) continue; // no case
    const one = traffic.partition(group, topicId, Number(partition.split('-').at(-1)));
    const { committed, transactions, isDeleted } = one.logs;
    if (!isDeleted)
      ends.set(one, group.readsCommitted ? transactions.stableAt(committed.end) : committed.end);
  }
  if (ends.size > 0) atRisk(keepsConsuming, { group: group.name });
  const machines = ends.size > 0 ? cluster.topology.groups.get(group.name)! : [];
  const look = (): Obstacle[] => obstaclesOf(group, machines, ends);
  const withinUs = retriesUs + group.lockUs + group.sessionUs;
  let left = look();
  for (
    let [least, sinceUs] = [left.length, world.now];
    left.length > 0 && world.now < sinceUs + withinUs;
  ) {
    await trial.runUntil(world.now + stepUs);
    left = look();
    if (left.length < least) [least, sinceUs] = [left.length, world.now];
  }
  if (left.length === 0) return holds;
  const about = { ...left[0]!, group: group.name };
  const { partition } = about;
  const finding = {
    about,
    atUs: world.now,
    partition,
    group: group.name,
    evidence: model.standing.proof(null),
  };
  const isLate = await trial.recovers(keepsConsuming, withinUs, () => look().length > 0);
  trial.report(keepsConsuming, { ...finding, isLate });
}

type Obstacle = Omit<OfShareGroup, 'group'>;

export function obstaclesOf(
  group: ShareGroupFacts,
  machines: readonly string[],
  ends: ReadonlyMap<PartitionFacts, Offset>,
): Obstacle[] {
  const found: Obstacle[] = [];
  const members = [...group.heartbeats.values()].sort(
    (a, b) => a.at(-1)!.at.fromUs - b.at(-1)!.at.fromUs,
  );
  const assignments = machines.map((by) => {
    const heartbeats = members.findLast(([first]) => first!.at.by === by);
    return heartbeats?.findLast(({ assigned }) => assigned)?.assigned ?? [];
  });
  for (const by of machines.filter((_, index) => assignments[index]!.length === 0))
    found.push({ partition: null, offset: null, problem: `${by} has no partition` });
  for (const [one, end] of ends) {
    const { partition } = one.logs;
    if (!assignments.flat().includes(one))
      found.push({ partition, offset: null, problem: 'no member has it' });
    else if (one.loads.length === 0)
      found.push({ partition, offset: null, problem: 'no leader has read its state' });
    const completion = new Completion(one);
    const start = one.writes.reduce((most, { startOffset }) => Math.max(most, startOffset), 0);
    for (let offset = start; offset < end; offset++) {
      const { writes = [], deliveries = [] } = one.records.get(offset) ?? {};
      const isDone =
        writes.some(({ batch }) => isComplete(batch)) ||
        deliveries.some(({ count }) => count >= group.deliveryLimit);
      if (!isDone && !completion.isAbsent(offset))
        found.push({
          partition,
          offset,
          problem: `it is not complete after ${deliveries.length} deliveries`,
        });
    }
  }
  return found;
}

/** Generates leader changes while a lag monitor asks for end offsets, which must not go back. */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import { type Activity, activitySchema, administratorName } from '../activities/registry.ts';
import type { ClusterScenario } from '../config/scenario.ts';

const oneIn = 3;

export function generateWatchedHandOvers(
  scenario: ClusterScenario,
  random: RandomStream,
): Activity[] {
  const { activities, phases, topics, workload } = scenario;
  const kinds = activities.random?.kinds ?? [];
  if (!scenario.swarm || !kinds.includes('hand-over') || !kinds.includes('watch-lag')) return [];
  const { name: topic, partitions, replicationFactor } = topics[0]!;
  if (random.int(oneIn) > 0 || replicationFactor < 2 || workload.consumers === 0) return [];
  const atMs = random.int(phases.chaosMs);
  const isolation = pickOne([{}, { isolation: 'read_committed' }], random);
  const partition = random.int(partitions);
  return [
    { kind: 'watch-lag', by: 'c1', atMs, topic, times: 100, everyMs: 10, ...isolation },
    { kind: 'hand-over', by: administratorName, atMs, topic, partition, times: 6, gapMs: 100 },
  ].map((one) => activitySchema.parse(one));
}

/** The plan of a swarm for a release of Apache Kafka. */
import type { RandomSource } from '../../../host/random.ts';
import { generateActivities } from '../../../kafka-suite/swarm/activities.ts';
import { generateChurn } from '../../../kafka-suite/swarm/churn.ts';
import { generateWatchedHandOvers } from '../../../kafka-suite/swarm/watched-hand-overs.ts';
import { hasFeature } from '../../apache/features.ts';
import { environmentOf } from '../../scenario/environment.ts';
import type { Plan } from '../../scenario/plan.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { apacheSwarmOf } from './configuration.ts';
import { generateApacheFaults } from './faults.ts';

/** These work on each release, need no further node, and can be checked by files and messages. */
const activityKinds: ReadonlySet<string> = new Set([
  ...['create-topic', 'delete-topic', 'recreate-topic', 'add-partitions', 'alter-topic'],
  ...['delete-records', 'move-leaders', 'move-partition', 'hand-over'],
  ...['seek', 'look-up', 'watch-lag', 'new-producer'],
  ...['leave-group', 'join-late', 'resubscribe', 'stall-processing', 'stall-listener'],
  ...['disappear', 'reset-offsets', 'delete-offsets', 'delete-group'],
]);

function withApacheActivities(scenario: Scenario): Scenario {
  const { random, script } = scenario.activities;
  if (random === undefined) return scenario;
  const kinds = random.kinds.filter((kind) => activityKinds.has(kind));
  return { ...scenario, activities: { script, random: { ...random, kinds } } };
}

export function generateApachePlan(
  given: Scenario,
  seed: string,
  random: RandomSource,
  version: string,
): Plan {
  const shape = withApacheActivities(apacheSwarmOf(given, random, version));
  const activities = [
    ...shape.activities.script,
    ...generateActivities(shape, random.stream('activities')),
    ...generateChurn(shape, random.stream('churn')),
    ...generateWatchedHandOvers(shape, random.stream('watched-hand-overs')),
  ]
    .filter((one) => hasFeature(version, 'consumer-groups') || !('protocol' in one))
    .sort((a, b) => a.atMs - b.atMs);
  const generated = { ...shape, activities: { script: activities } };
  const { cluster, topics, phases, network, workload, faults } = generated;
  const chosen = faults.random ? generateApacheFaults(generated, random) : [];
  return {
    scenario: given.name,
    seed,
    cluster,
    topics,
    phases,
    network,
    ...environmentOf(given),
    workload,
    faults: [...faults.script, ...chosen].sort((a, b) => a.atMs - b.atMs),
    ...(activities.length > 0 && { activities }),
  };
}

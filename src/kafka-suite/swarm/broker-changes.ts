/** Generates additions and removals of brokers, if `activities.random.kinds` lists them. */
import { pickOne } from '../../base/pick.ts';
import type { RandomStream } from '../../host/random.ts';
import {
  type Activity,
  type ActivityKindName,
  activitySchema,
  administratorName,
  isBrokerChange,
} from '../activities/registry.ts';
import { brokerChangeProblems } from '../config/relations/broker-changes.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import { isFastNetwork } from './swarm.ts';

/** One seed of a swarm in this many may change brokers. Other scenarios use one in two. */
const oneInSwarm = 5;

const sequences: readonly (readonly ActivityKindName[])[] = [
  ['add-broker'],
  ['remove-broker'],
  ['add-broker', 'remove-broker'],
  ['add-broker', 'remove-broker'],
];

/**
 * `scenario.activities.script` has all other activities. A swarm gets the spare broker it needs.
 */
export function withBrokerChanges<S extends ClusterScenario>(
  scenario: S,
  kinds: readonly ActivityKindName[],
  random: RandomStream,
): S {
  const { activities, cluster, network, phases, swarm } = scenario;
  // Across a slow network, the moves would take longer than the healing phase.
  if (!isFastNetwork(network) || activities.script.some(isBrokerChange)) return scenario;
  if (random.int(swarm ? oneInSwarm : 2) > 0) return scenario;
  const sequence = pickOne(sequences, random).filter((kind) => kinds.includes(kind));
  const adds = sequence.includes('add-broker');
  const grown =
    swarm && adds ? { ...scenario, cluster: { ...cluster, spareBrokers: 1 } } : scenario;
  const script: Activity[] = [...activities.script];
  const spare = cluster.brokers + 1;
  let atMs = 0;
  for (const kind of sequence) {
    atMs += 1 + random.int(Math.ceil(phases.chaosMs / 3) + 1);
    if (atMs > phases.chaosMs) break;
    const fields = { kind, by: administratorName, atMs, ...generateThrottle(random) };
    const brokers =
      kind === 'add-broker' ? [spare] : Array.from({ length: spare }, (_, i) => i + 1);
    const possible = brokers
      .flatMap((broker) => activitySchema.safeParse({ ...fields, broker }).data ?? [])
      .filter((one) => brokerChangeProblems(grown, [...script, one]).length === 0);
    if (possible.length > 0) script.push(pickOne(possible, random));
  }
  return { ...grown, activities: { script: script.sort((a, b) => a.atMs - b.atMs) } };
}

/** The rate may be below that of the producers, so the throttle ends after a while. */
function generateThrottle(random: RandomStream): object {
  if (random.int(2) === 0) return {};
  const throttle = pickOne([1_000, 20_000, 200_000], random);
  return { throttle, throttleForMs: pickOne([2_000, 6_000, 15_000], random) };
}

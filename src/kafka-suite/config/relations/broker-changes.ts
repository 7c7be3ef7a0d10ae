/** Whether the additions and removals of brokers in a plan are possible, in their order. */
import {
  type Activity,
  activityKindOf,
  type BrokerChangeActivity,
  isBrokerChange,
} from '../../activities/registry.ts';
import { planCluster } from '../cluster.ts';
import type { ClusterScenario } from '../scenario.ts';
import { nodeSettings } from '../settings.ts';
import { coordinatorTopics } from './coordinator-topics.ts';

export function brokerChangeProblems(
  scenario: ClusterScenario,
  activities: readonly Activity[],
): string[] {
  const changes = activities.filter(isBrokerChange).sort((a, b) => a.atMs - b.atMs);
  if (changes.length === 0) return [];
  const { nodes, spares, voters } = planCluster(scenario);
  const unused = new Set(spares);
  const brokers = nodes
    .filter(({ config }) => config.roles.broker)
    .map(({ config }) => config.nodeId);
  const members = new Set(brokers.filter((id) => !unused.has(id)));
  const needed = largestFactor(scenario, activities);
  const problemOf = ({ kind, broker }: BrokerChangeActivity): string | null => {
    if (kind === 'add-broker') {
      members.add(broker);
      if (unused.delete(broker)) return null;
      const choices = unused.size === 0 ? '' : `use ${[...unused].join(', ')}, or `;
      return `is not an unused spare broker: ${choices}raise cluster.spareBrokers`;
    }
    if (voters.includes(broker))
      return 'is also a controller: choose another, or set cluster.controllers to a number';
    if (!members.delete(broker)) return 'is not in the cluster at that time: add it first';
    if (members.size < needed)
      return `leaves ${members.size} brokers for a replication factor of ${needed}: add one first`;
    if ([...members].some((id) => !spares.includes(id))) return null;
    return 'is the last of the brokers that clients bootstrap from: keep one of them';
  };
  return changes.flatMap((change, at) => {
    const field = `activities ${activities.indexOf(change)} (${change.kind})`;
    if (changes[at - 1]?.atMs === change.atMs)
      return [`${field}.atMs: another broker changes at ${change.atMs}: choose a different time`];
    if (change.throttle === null && change.throttleForMs !== null)
      return [`${field}.throttleForMs: there is no throttle: set throttle, or remove this field`];
    const problem = problemOf(change);
    return problem === null ? [] : [`${field}.broker: ${change.broker} ${problem}`];
  });
}

function largestFactor(scenario: ClusterScenario, activities: readonly Activity[]): number {
  const { cluster, machines, topics, workload } = scenario;
  const created = activities.flatMap(
    (one) => activityKindOf(one).consequences?.(one).creates ?? [],
  );
  const all = [...topics, ...coordinatorTopics(cluster, workload), ...created];
  const factors = all.map(({ replicationFactor }) => replicationFactor);
  // A service may use a consumer group.
  if (Object.keys(machines).length > 0)
    factors.push(nodeSettings(cluster.settings).offsetsTopicReplicationFactor);
  return Math.max(...factors);
}

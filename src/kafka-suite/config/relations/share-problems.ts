/** What is wrong with a workload's share groups, beyond the bounds of each field. */
import { groupsOf } from '../group.ts';
import type { ClusterScenario } from '../scenario.ts';
import { nodeSettings } from '../settings.ts';
import { shareGroupSchema } from '../share-group.ts';

const bounded = [
  ['lockDurationMs', 'RecordLockDurationMs'],
  ['deliveryCountLimit', 'DeliveryCountLimit'],
  ['maxRecordLocks', 'PartitionMaxRecordLocks'],
] as const;

export function shareProblems(
  { workload, cluster }: ClusterScenario,
  topics: ReadonlySet<string>,
): string[] {
  if (workload.shareGroups === undefined) return [];
  const settings = nodeSettings(cluster.settings);
  const names = new Set(groupsOf(workload).map(({ name }) => name));
  const problems: string[] = [];
  for (const [index, group] of workload.shareGroups.entries()) {
    const field = `workload.shareGroups.${index}`;
    const { name, topics: read = [], random, ...rest } = group;
    if (names.has(name))
      problems.push(`${field}.name: another group is named "${name}": rename it`);
    names.add(name);
    for (const topic of read.filter((one) => !topics.has(one)))
      problems.push(`${field}.topics: "${topic}" is not a topic of the scenario`);
    for (const [key, value] of random ? Object.entries(rest) : [])
      if (value !== Reflect.get(shareGroupSchema.parse({ name }), key))
        problems.push(`${field}.${key}: random generates it: remove one of them`);
    for (const [key, setting] of bounded) {
      const [min, max] = [`groupShareMin${setting}`, `groupShareMax${setting}`] as const;
      const value = group[key];
      if (value !== undefined && (value < settings[min] || value > settings[max]))
        problems.push(
          `${field}.${key}: ${value} must be between cluster.settings.${min} (${settings[min]}) ` +
            `and ${max} (${settings[max]})`,
        );
    }
  }
  for (const key of [
    'offsetsTopicReplicationFactor',
    'shareCoordinatorStateTopicReplicationFactor',
  ] as const)
    if (settings[key] > cluster.brokers)
      problems.push(
        `cluster.settings.${key}: ${settings[key]} needs as many brokers, and ` +
          `cluster.brokers is ${cluster.brokers}`,
      );
  return problems;
}

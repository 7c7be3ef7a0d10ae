/** A short trial of one group with two members, without faults. */

import { runTrial } from '../../../src/sweep/trial/steps.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

export const leaves = { kind: 'leave-group', by: 'm2', atMs: 500, durationMs: 1_000 };

export function groupTrial(group: object, script: object[], workload: object = {}) {
  const timeouts = { sessionTimeoutMs: 2_000, heartbeatIntervalMs: 300, maxPollIntervalMs: 3_000 };
  const settings = {
    ...{ groupMinSessionTimeoutMs: 1_000, groupInitialRebalanceDelayMs: 100 },
    ...{ groupConsumerSessionTimeoutMs: 2_000, groupConsumerHeartbeatIntervalMs: 300 },
    offsetsTopicNumPartitions: 1,
  };
  const given = scenario({
    name: 'wrong-groups',
    description: 'One group of two members, without faults.',
    cluster: { settings },
    topics: [{ name: 'orders', partitions: 2 }],
    workload: {
      ...workload,
      producers: 1,
      consumers: 0,
      recordsPerSecond: 10,
      groups: [{ name: 'billing', members: 2, ...timeouts, ...group }],
    },
    phases: { chaosMs: 8_000 },
    activities: { script },
  } as never);
  return runTrial(given, '1');
}

/** The violated properties and the excuses of one short trial. */
export async function outcome(group: object = {}, script: object[] = [leaves]): Promise<string[]> {
  const { violations, anomalies = [] } = (await groupTrial(group, script)).result;
  const excuses = anomalies.filter(({ kind }) => kind === 'excused').map(({ rule }) => rule);
  return [...new Set([...violations.map(({ property }) => property), ...excuses])];
}

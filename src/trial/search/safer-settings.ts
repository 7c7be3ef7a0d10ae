/** Settings that Kafka offers against a loss or a repetition: what a failure may have needed. */

import type { SettingChange } from '../../harness/search/rules.ts';
import { hasTransactions } from '../../kafka-suite/config/workload.ts';
import type { Plan } from '../scenario/plan.ts';

/**
 * Leaves out what cannot be a cause: settings of built-in clients that do not run, and a topic's
 * durability if only a user's machines run and fail. Those change timing, and hide failures by luck.
 */
export function saferSettings(plan: Plan, hitsNodes: boolean): SettingChange<Plan>[] {
  const { workload, topics = [] } = plan;
  const changes: SettingChange<Plan>[] = [];
  const ofWorkload = (setting: string, from: string, to: string, change: object): void => {
    const each = workload.each?.map((one) => ({ ...one, ...pick(one, change) }));
    const changed = { ...workload, ...change, ...(each && { each }) };
    changes.push({ setting, from, to, plan: { ...plan, workload: changed } });
  };
  const produces = workload.producers > 0;
  if (produces && workload.acks !== 'all')
    ofWorkload('acks', String(workload.acks), 'all', { acks: 'all' });
  if (produces && !workload.idempotent)
    ofWorkload('enable.idempotence', 'false', 'true', { acks: 'all', idempotent: true });
  if (workload.isolation === 'read_uncommitted' && hasTransactions(workload))
    ofWorkload('isolation.level', 'read_uncommitted', 'read_committed', {
      isolation: 'read_committed',
    });
  for (const commits of new Set(workload.groups?.map(({ commits }) => commits))) {
    if (commits === 'auto') continue;
    const to = commits === 'before' ? 'after' : 'before';
    const groups = workload.groups!.map((group) => ({ ...group, commits: to }) as typeof group);
    const words = (when: string): string => `${when} processing`;
    ofWorkload('offsets committed', words(commits), words(to), { groups });
  }
  if (!produces && !hitsNodes) return changes;
  for (const [name, safe, isRisky] of topicSettings) {
    const found = topics.find(({ configs }) => isRisky(configs[name]));
    if (found === undefined) continue;
    const safer = topics.map((topic) => ({
      ...topic,
      configs: { ...topic.configs, [name]: safe },
    }));
    const from = found.configs[name] ?? 'not set';
    changes.push({ setting: name, from, to: safe, plan: { ...plan, topics: safer } });
  }
  return changes;
}

type Risky = (value: string | undefined) => boolean;

const topicSettings: readonly [name: string, safe: string, isRisky: Risky][] = [
  ['unclean.leader.election.enable', 'false', (value) => value === 'true'],
  ['min.insync.replicas', '2', (value) => value === undefined || value === '1'],
  ['flush.messages', '1', (value) => value !== '1'],
];

/** What one producer has of its own gives way too. */
function pick(own: object, change: object): object {
  return Object.fromEntries(Object.entries(change).filter(([name]) => name in own));
}

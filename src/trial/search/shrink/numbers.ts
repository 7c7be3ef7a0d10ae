import type { Change, ChangesOf } from '../../../harness/search/shrink/attempts.ts';
import { towards } from '../../../harness/search/shrink/towards.ts';
import { groupsOf } from '../../../kafka-suite/config/group.ts';
import { nodeSettings } from '../../../kafka-suite/config/settings.ts';
import { hasTransactions } from '../../../kafka-suite/config/workload.ts';
import type { Plan } from '../../scenario/plan.ts';

interface Knob {
  readonly least: number;
  read(plan: Plan): number;
  write(plan: Plan, value: number): Plan;
}

/** Numbers of machines, partitions and so on. */
export const numbersOf: ChangesOf<Plan> = (plan) => changesOf(knobsOf(plan, true));

/** The code of a service relies on the partitions of its topics, so they stay. */
export const numbersOfService: ChangesOf<Plan> = (plan) => changesOf(knobsOf(plan, false));

const changesOf = (knobs: readonly Knob[]): Change<Plan>[] =>
  knobs.map(
    (knob) => (now) => towards(knob.least, knob.read(now)).map((less) => knob.write(now, less)),
  );

function knobsOf({ topics = [], workload }: Plan, hasOwnClients: boolean): Knob[] {
  const hasProducers = workload.producers > 0;
  return [
    ofWorkload('consumers', 0),
    ...(hasProducers ? [ofWorkload('producers', 1)] : []),
    ...(hasOwnClients ? topics.map((_, index) => partitionsOf(index)) : []),
    hasOwnClients ? brokers : brokersOfService,
    ...(hasProducers && workload.script === undefined ? [ofWorkload('recordsPerSecond', 1)] : []),
    ...(workload.groups ?? []).map((_, index) => membersOf('groups', index)),
    ...(workload.shareGroups ?? []).map((_, index) => membersOf('shareGroups', index)),
  ];
}

const ofWorkload = (name: 'consumers' | 'producers' | 'recordsPerSecond', least: number): Knob => ({
  least,
  read: ({ workload }) => workload[name],
  write(plan, value) {
    const workload = { ...plan.workload, [name]: value };
    if (name !== 'producers') return { ...plan, workload };
    const { script, each } = workload;
    const isThere = (by: string): boolean => Number(by.slice(1)) <= value;
    return {
      ...plan,
      workload: {
        ...workload,
        // Who is left sends what the others did.
        ...(script && {
          script: script.map((one) => (isThere(one.by) ? one : { ...one, by: 'p1' })),
        }),
        ...(each && { each: each.slice(0, value) }),
      },
    };
  },
});

/** What is about a partition that is gone is about the first one. */
const partitionsOf = (index: number): Knob => ({
  least: 1,
  read: ({ topics }) => topics![index]!.partitions,
  write(plan, partitions) {
    const topics = plan.topics!.with(index, { ...plan.topics![index]!, partitions });
    const { name } = topics[index]!;
    const renamed = (text: string): string => {
      const at = text.lastIndexOf(`${name}-`);
      const number = Number(text.slice(at + name.length + 1));
      return at < 0 || !(number >= partitions) ? text : `${text.slice(0, at)}${name}-0`;
    };
    const faults = plan.faults.map((fault) => ({
      ...fault,
      target: renamed(fault.target),
      ...(fault.when?.of === undefined
        ? {}
        : { when: { ...fault.when, of: renamed(fault.when.of) } }),
    }));
    return { ...plan, topics, faults };
  },
});

const brokers: Knob = {
  least: 1,
  read: ({ cluster }) => cluster?.brokers ?? 1,
  write(plan, count) {
    const topics = (plan.topics ?? []).map((topic) => {
      return { ...topic, replicationFactor: Math.min(topic.replicationFactor, count) };
    });
    const settings = { ...plan.cluster!.settings, ...fewerCopies(plan, count) };
    return { ...plan, topics, cluster: { ...plan.cluster!, brokers: count, settings } };
  },
};

/** A plan does not say which coordinators a service needs, so all get as few replicas. */
const brokersOfService: Knob = {
  ...brokers,
  write(plan, count) {
    const fewer = brokers.write(plan, count);
    const now = nodeSettings(fewer.cluster!.settings);
    const settings = {
      ...fewer.cluster!.settings,
      offsetsTopicReplicationFactor: Math.min(now.offsetsTopicReplicationFactor, count),
      transactionStateLogReplicationFactor: Math.min(
        now.transactionStateLogReplicationFactor,
        count,
      ),
      transactionStateLogMinIsr: Math.min(now.transactionStateLogMinIsr, count),
    };
    return { ...fewer, cluster: { ...fewer.cluster!, settings } };
  },
};

/** Of what coordinators keep, as many as there are brokers; their default is three. */
function fewerCopies({ cluster, workload }: Plan, count: number) {
  const { offsetsTopicReplicationFactor, transactionStateLogReplicationFactor } = nodeSettings(
    cluster!.settings,
  );
  return {
    ...((groupsOf(workload).length > 0 || workload.shareGroups) &&
    offsetsTopicReplicationFactor > count
      ? { offsetsTopicReplicationFactor: count }
      : {}),
    ...(hasTransactions(workload) && transactionStateLogReplicationFactor > count
      ? { transactionStateLogReplicationFactor: count }
      : {}),
  };
}

const membersOf = (list: 'groups' | 'shareGroups', index: number): Knob => ({
  least: 1,
  read: ({ workload }) => workload[list]?.[index]?.members ?? 1,
  write(plan, members) {
    const groups: { members: number }[] = plan.workload[list]!;
    const changed = groups.with(index, { ...groups[index]!, members });
    return { ...plan, workload: { ...plan.workload, [list]: changed } };
  },
});

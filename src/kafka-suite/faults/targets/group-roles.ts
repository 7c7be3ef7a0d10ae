/** Roles in a consumer group, and who coordinates groups and transactions. */
import { pickOne } from '../../../base/pick.ts';
import { partitionOfKey } from '../../../kafka/coordinator/partition-of-key.ts';
import { offsetsTopic, transactionsTopic } from '../../../kafka/metadata/internal-topics.ts';
import type { ClusterView } from '../../model/cluster-view.ts';
import type { ClusterTopology } from '../../model/topology.ts';
import type { Stage, TargetKind } from './target.ts';

const ofTransactions = 'transaction coordinator of ';

function groupTarget(
  role: string,
  kind: Pick<TargetKind, 'means' | 'many'> & {
    resolve(group: string, stage: Stage): readonly string[];
    candidates(group: string, topology: ClusterTopology): readonly string[];
  },
): TargetKind {
  const prefix = `${role} of `;
  return {
    form: `${prefix}<group>`,
    means: kind.means,
    many: kind.many,
    match: (text) => (text.startsWith(prefix) ? text.slice(prefix.length) : null),
    names: ({ topology }) => [...topology.groups.keys()],
    resolve: kind.resolve,
    candidates: kind.candidates,
    generate({ topology }, random) {
      const names = [...topology.groups.keys()];
      return names.length === 0 ? null : `${prefix}${names[random.int(names.length)]}`;
    },
  };
}

const machinesOf = (group: string, { groups }: ClusterTopology): readonly string[] =>
  groups.get(group) ?? [];

export const coordinatorOf = groupTarget('coordinator', {
  means: 'the coordinator of a built-in consumer group',
  many: false,
  resolve(group, { topology, view }) {
    const leader = view.partitions.get(coordinatorPartition(group, view))?.leader ?? -1;
    return leader < 0 ? [] : [topology.machineOf(leader)];
  },
  candidates: (_, { brokers }) => brokers,
});

/** Transactional ids are called as their producers' machines: `p1`, `m1`. */
export const transactionCoordinatorOf: TargetKind = {
  form: 'transaction coordinator of <client>',
  means: 'the coordinator of the transactional id that equals the client name',
  many: false,
  match: (text) => (text.startsWith(ofTransactions) ? text.slice(ofTransactions.length) : null),
  names: ({ topology }) => topology.clients,
  resolve(client, { topology, view }) {
    const leader = view.partitions.get(transactionPartition(client, view))?.leader ?? -1;
    return leader < 0 ? [] : [topology.machineOf(leader)];
  },
  candidates: (_, { brokers }) => brokers,
  generate: ({ topology: { transactional } }, random) =>
    transactional.length === 0 ? null : `${ofTransactions}${pickOne(transactional, random)}`,
};

export const memberOf = groupTarget('a member', {
  means: 'the last member of a built-in consumer group',
  many: false,
  resolve: (group, { topology }) => machinesOf(group, topology).slice(-1),
  candidates: machinesOf,
});

export const everyMemberOf = groupTarget('every member', {
  means: 'all members of a built-in consumer group',
  many: true,
  resolve: (group, { topology }) => machinesOf(group, topology),
  candidates: machinesOf,
});

/** Where a group is kept. */
export const coordinatorPartition = (group: string, view: ClusterView): string =>
  partitionOf(offsetsTopic, group, view);

/** Where the transactions of a transactional id are kept. */
export const transactionPartition = (id: string, view: ClusterView): string =>
  partitionOf(transactionsTopic, id, view);

/** The topic is never grown, so that its partitions are all there once one is. */
function partitionOf(topic: string, key: string, { partitions }: ClusterView): string {
  let count = 0;
  while (partitions.has(`${topic}-${count}`)) count++;
  return `${topic}-${partitionOfKey(key, Math.max(1, count))}`;
}

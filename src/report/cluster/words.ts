/** The cluster at a moment, for a terminal. */

import { table } from '../format.ts';
import { partsAt, type Replica } from './replica.ts';
import type { ClusterState, PartitionState } from './state.ts';

/** Ends with a line feed. */
export function clusterInWords(state: ClusterState): string {
  const machines = [...state.machines].map(([name, { state: how, quorum, diskTrouble }]) => {
    const role = quorum === null ? '' : `${quorum.role}, epoch ${quorum.epoch}`;
    return [name, how, role, diskTrouble?.what ?? ''];
  });
  const partitions = [...state.partitions].sort().map(([name, partition]) => {
    const { committed } = partition;
    const names = (nodes: readonly number[] = []): string =>
      nodes.map((node) => state.nameOf(node)).join(' ') || '–';
    const leader = committed === null ? '–' : state.nameOf(committed.leader);
    const epochs = `${committed?.leaderEpoch ?? '–'}/${committed?.partitionEpoch ?? '–'}`;
    const replicas = [...partition.replicas].sort().map((one) => replicaInWords(one, partition));
    return [
      name,
      leader,
      epochs,
      names(committed?.isr),
      names(committed?.elr),
      replicas.join('; '),
    ];
  });
  const groups = [...state.groups].map(([name, { generation, coordinator }]) => {
    const has = state
      .membersOf(name)
      .map(([member, own]) => `${member}: ${own.join(' ') || 'nothing'}`);
    return [name, String(generation), coordinator, has.join('; ')];
  });
  const faults = [...state.faults.values()].map(
    ({ kind, action, target }) => `${action ?? kind} on ${target}`,
  );
  const parts = [
    table(['machine', 'state', 'quorum', 'disk'], machines),
    partitions.length > 0 && table(partitionTitles, partitions),
    groups.length > 0 && table(['group', 'generation', 'coordinator', 'members'], groups),
    faults.length > 0 && `active faults: ${faults.join(', ')}`,
  ];
  return `${parts.filter((part) => part !== false).join('\n\n')}\n`;
}

const partitionTitles = [
  'partition',
  'leader',
  'epochs',
  'ISR',
  'ELR',
  'replicas: log end (high watermark)',
];

function replicaInWords([name, replica]: [string, Replica], { replicas }: PartitionState): string {
  const parted = partsFromLeader(replica, replicas.values());
  const differs = parted === null ? '' : `, diverges at offset ${parted}`;
  return `${name} ${replica.end} (${Math.max(replica.highWatermark, 0)})${differs}`;
}

/** Where a log parts from that of the newest leader; null where it does not. */
export function partsFromLeader(replica: Replica, replicas: Iterable<Replica>): number | null {
  const leaders = [...replicas].filter(({ role }) => role === 'leader');
  const [newest] = leaders.sort((a, b) => b.leaderEpoch - a.leaderEpoch);
  return newest === undefined || newest === replica ? null : partsAt(replica, newest);
}

/** Known bugs of logs and their recovery. */

import { getOrCreate } from '../../../base/collections.ts';
import { type Micros, type NodeId, zeroUuid } from '../../../base/ids.ts';
import { transactionsTopic } from '../../../kafka/metadata/internal-topics.ts';
import { plainNameOf } from '../../../kafka-suite/model/incarnations.ts';
import { metadataPartition } from '../../../kafka-suite/model/partition-logs.ts';
import type { KnownFinding } from './finding.ts';

const failsWrites = ['full-disk', 'failed-sync', 'read-error'];
const emptied = /\[LogLoader partition=([^,]+),.*Found invalid offset during recovery/;

export const fullDiskRecovery: KnownFinding = {
  id: 'full-disk-recovery',
  properties: 'any',
  watch({ realNodes, impairments, cluster, events, model, trial: { world } }) {
    /** By partition, the nodes that have emptied it. */
    const nodes = new Map<string, Set<NodeId>>();
    /** By partition, since when no other replica can repair it. */
    const lostUs = new Map<string, Micros>();
    const lose = (partition: string): Micros => getOrCreate(lostUs, partition, () => world.now);
    realNodes.readers.push((node, line) => {
      const partition = emptied.exec(line)?.[1];
      const machine = cluster.topology.machineOf(node);
      if (!partition || !impairments.hadFault(machine, world.now, world.now, failsWrites)) return;
      const all = getOrCreate(nodes, partition, () => new Set()).add(node);
      const voters = cluster.voters.filter((one) => all.has(one));
      if (partition === metadataPartition && 2 * voters.length > cluster.voters.length)
        lose(partition);
    });
    events.subscribe({
      'leader-started': ({ observation: { node, partition, topicId, epochStart } }) => {
        const { committed } = model.logs.partition(partition, topicId);
        if (nodes.get(partition)?.has(node) && epochStart < committed.end) lose(partition);
      },
    });
    return ({ partition, atUs, about }) => {
      const own = plainNameOf(partition ?? '');
      if (lostUs.has(own) || nodes.get(own)?.has(about.node as NodeId)) return true;
      // The whole cluster depends on its metadata, and many partitions on a coordinator's log.
      // A record is missing at the end, although the finding has the time of an earlier read.
      const untilUs = 'missing' in about ? world.now : atUs;
      return [...lostUs].some(([one, sinceUs]) => one.startsWith('__') && sinceUs <= untilUs);
    };
  },
};

export const unsyncedMetadata: KnownFinding = {
  id: 'unsynced-metadata',
  properties: [
    ...(['metadata-log-matching', 'leader-completeness', 'no-truncation-below-hw'] as const),
    ...(['legal-partition-change', 'monotonic-epoch', 'fenced-by-session'] as const),
  ],
  watch({ events, cluster: { voters } }) {
    let [shownEnd, lostUs] = [0, Infinity];
    events.subscribe({
      'quorum-high-watermark': ({ observation }) => {
        shownEnd = Math.max(shownEnd, observation.highWatermark);
      },
      'log-opened': ({ atUs, observation: { partition, end } }) => {
        if (voters.length === 1 && partition === metadataPartition && end < shownEnd)
          lostUs = Math.min(lostUs, atUs);
      },
    });
    return ({ atUs }) => lostUs <= atUs;
  },
};

const smallIsr = /(\S+) has ISR (\[[\d, ]*\]) of (\[[\d, ]*\])/;

export const leadsUnregistered: KnownFinding = {
  id: 'leads-unregistered',
  properties: [
    ...(['leader-completeness', 'stale-broker-epoch-accepted', 'follower-matches-leader'] as const),
    ...(['log-matching', 'candidate-completeness', 'compaction-safe'] as const),
    ...([
      'marker-matches-decision',
      'committed-offset-durable',
      'fetch-returns-committed',
      'converges',
    ] as const),
  ],
  watch({ events, model: { lives, logs } }) {
    /** The replicas that were written over committed records, as `node partition`. */
    const diverged = new Set<string>();
    /** The nodes that have loaded a transaction log which lacks committed records. */
    const outdated = new Set<unknown>();
    /** The groups whose offsets a node has loaded from such a replica. */
    const misread = new Set<unknown>();
    events.subscribe({
      'node started': ({ node }) => outdated.delete(node),
      'offset-committed': ({ observation: { node, coordinator, group, found } }) => {
        if (found && diverged.has(`${node} ${coordinator}`)) misread.add(group);
      },
      'leader-started': ({ observation: { node, partition, topicId, epochStart } }) => {
        const isBehind = epochStart < logs.partition(partition, topicId).committed.end;
        if (isBehind && partition.startsWith(transactionsTopic)) outdated.add(node);
      },
      'batch-appended': ({
        observation: { node, partition, topicId, baseOffset, leaderEpoch },
      }) => {
        const known = logs.partition(partition, topicId);
        const isLeading = known.replica(node).leadsIn === leaderEpoch && topicId !== zeroUuid;
        if (isLeading && !lives.isCurrent(node) && baseOffset < known.committed.end)
          diverged.add(`${node} ${known.partition}`);
      },
    });
    /**
     * Whether each replica outside the ISR has diverged. Such a follower stops if its leader's next
     * batch begins below the end of the follower's log.
     */
    const lacksOnlyDiverged = (obstacle: string): boolean => {
      const [, partition, ...lists] = smallIsr.exec(obstacle) ?? [];
      const [isr, replicas] = lists.map((list): NodeId[] => JSON.parse(list));
      const isExplained = (node: NodeId): boolean =>
        isr!.includes(node) || diverged.has(`${node} ${partition}`);
      return replicas?.every(isExplained) ?? false;
    };
    return ({ about, partition, evidence: [proof] }) => {
      if ('obstacle' in about) return lacksOnlyDiverged(String(about.obstacle));
      if ('group' in about) return misread.has(about.group);
      // A broker has no epoch until it has registered.
      if ('of' in about) return about.epoch === -1;
      if (proof.is === 'request')
        return outdated.has(about.node) && !lives.isCurrent(about.node as NodeId);
      const starts = proof.is === 'observation' && proof.observation.kind === 'leader-started';
      if (starts && !lives.isCurrent(about.node as NodeId)) return true;
      return diverged.has(`${about.node} ${partition}`);
    };
  },
};

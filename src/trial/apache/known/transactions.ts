/** Known bugs of transactions. */

import { getOrCreate } from '../../../base/collections.ts';
import { type Micros, noNode } from '../../../base/ids.ts';
import type { WriteTxnMarkersRequest } from '../../../kafka/protocol/apis/27-write-txn-markers.ts';
import { plainNameOf } from '../../../kafka-suite/model/incarnations.ts';
import type { KnownFinding } from './finding.ts';

/** What a transaction violates if it ends in two ways, or never. */
const ofTransactions = [
  ...(['torn-transaction', 'transaction-has-one-outcome', 'marker-matches-decision'] as const),
  ...(['aborted-read', 'precommitted-read', 'exactly-once'] as const),
];

export const restartedCoordinator: KnownFinding = {
  id: 'restarted-coordinator',
  properties: ofTransactions,
  watch({ events, realNodes: { loadedDecisions } }) {
    let sentUs: Micros = Infinity;
    events.subscribe({
      transaction: ({ observation: { status, producerId, producerEpoch } }) => {
        if (status.startsWith('Prepare')) loadedDecisions.delete(`${producerId} ${producerEpoch}`);
      },
      'request WriteTxnMarkers': ({ node, request, atUs }) => {
        const { markers } = request as WriteTxnMarkersRequest;
        for (const { producerId, producerEpoch } of markers)
          if (loadedDecisions.get(`${producerId} ${producerEpoch}`) === (node ?? noNode))
            sentUs = Math.min(sentUs, atUs);
      },
    });
    return ({ atUs }) => sentUs <= atUs;
  },
};

export const unreadTransactionLog: KnownFinding = {
  id: 'unread-transaction-log',
  properties: [
    ...ofTransactions,
    ...(['last-stable-offset-progresses', 'group-keeps-consuming', 'converges', 'unseen'] as const),
    ...(['legal-transaction-transitions', 'transaction-times-out-on-time'] as const),
    ...(['transactional-id-expires-on-time', 'prepared-transaction-completes'] as const),
  ],
  watch({ realNodes, trial: { world } }) {
    let failedUs: Micros = Infinity;
    realNodes.readers.push((_, line) => {
      if (line.includes('Error loading transactions from transaction log'))
        failedUs = Math.min(failedUs, world.now);
    });
    return ({ atUs }) => failedUs <= atUs;
  },
};

const skipped = /Couldn't find leader endpoint for partitions \w+\((.+)\) while trying to send/;

export const offlinePartitionMarker: KnownFinding = {
  id: 'offline-partition-marker',
  properties: [
    ...([
      'completes-after-markers',
      'last-stable-offset-progresses',
      'unseen',
      'converges',
    ] as const),
    ...(['torn-transaction', 'transaction-has-one-outcome', 'aborted-read', 'lost-write'] as const),
    ...(['exactly-once', 'group-keeps-consuming', 'share-keeps-consuming'] as const),
    ...(['appends-in-open-transaction', 'stable-offsets', 'committed-offset-durable'] as const),
  ],
  watch({ realNodes, view, trial: { world } }) {
    const unmarkedUs = new Map<string, Micros>();
    realNodes.readers.push((_, line) => {
      // The same line is right for a partition that was deleted.
      for (const partition of skipped.exec(line)?.[1]?.split(', ') ?? [])
        if (view.partitions.has(partition)) getOrCreate(unmarkedUs, partition, () => world.now);
    });
    return ({ about, partition, atUs }) => {
      // A group, a transaction and the final read depend on several partitions.
      const isOfSeveral = !about.partition || 'group' in about;
      const own = plainNameOf(String(about.partition ?? partition));
      return [...unmarkedUs].some(([one, us]) => one === own || (isOfSeveral && us <= atUs));
    };
  },
};

const belowEarliest =
  /for producer (\d+) at .* partition (\S+): (\d+) .*\(earliest seen sequence\)/;

export const lateDuplicateProduce: KnownFinding = {
  id: 'late-duplicate-produce',
  properties: ['batch-judged-by-sequence'],
  watch({ realNodes }) {
    const rejected = new Set<string>();
    realNodes.readers.push((_, line) => {
      const found = belowEarliest.exec(line);
      if (found) rejected.add(found.slice(1).join());
    });
    return ({ about: { producerId, partition, sequence } }) =>
      rejected.has([producerId, plainNameOf(String(partition)), sequence].join());
  },
};

/**
 * Verifies that markers and stable offsets agree with the coordinator's log. It does not verify
 * what consumers read, which `transactions.ts` does.
 */

import type { Micros, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { offsetFetchApi } from '../../../kafka/protocol/apis/09-offset-fetch.ts';
import type { writeTxnMarkersApi } from '../../../kafka/protocol/apis/27-write-txn-markers.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { type Evidence, eventEvidence } from '../evidence.ts';
import { respondsAfterReplication } from '../groups/properties.ts';
import { type Statement, statementEvidence } from '../requests.ts';
import { DeletedTopics } from './deleted-topics.ts';
import { markerTopicDeleted } from './excuses.ts';
import { completesAfterMarkers, stableOffsets } from './properties.ts';

export const transactionStatements = (logs: ClusterLogs, report: Report): Invariant[] => [
  markers(logs, report),
  stagedOffsets(report),
];

interface Marked {
  /** By producer and epoch, the lowest offset at which a replica has had such a marker. */
  readonly markers: Map<string, Offset>;
  highWatermark: Offset;
}

/**
 * Nobody writes a marker again that was acknowledged (`responds-after-replication`), or whose
 * transaction is complete (`completes-after-markers`).
 */
function markers(logs: ClusterLogs, report: Report): Invariant {
  const partitions = new Map<string, Marked>();
  const prepared = new Map<string, SeenOf<'transaction'>>();
  const deleted = new DeletedTopics();
  const openedUs = new Map<string, Micros>();
  const isMarked = (partition: string, producer: string): boolean => {
    const marked = partitions.get(partition);
    return (marked?.markers.get(producer) ?? Infinity) < (marked?.highWatermark ?? 0);
  };
  return {
    on: {
      'marker-appended'({ observation: { offset, partition, producerEpoch, producerId } }) {
        const marked = partitions.get(partition) ?? { markers: new Map(), highWatermark: 0 };
        partitions.set(partition, marked);
        const producer = `${producerId}/${producerEpoch}`;
        marked.markers.set(producer, Math.min(offset, marked.markers.get(producer) ?? offset));
      },
      'high-watermark'({ observation: { highWatermark, partition } }) {
        const marked = partitions.get(partition);
        if (marked !== undefined)
          marked.highWatermark = Math.max(highWatermark, marked.highWatermark);
      },
      'topic-committed': (seen) => deleted.observe(seen),
      'partition-committed': ({ observation, atUs }) => deleted.addPartition(observation, atUs),
      'snapshot-loaded': (seen) => deleted.loaded(seen),
      transaction(seen) {
        const { node, status, transactionalId } = seen.observation;
        if (status === 'Ongoing' && !openedUs.has(transactionalId))
          openedUs.set(transactionalId, seen.atUs);
        const before = prepared.get(transactionalId);
        if (status.startsWith('Prepare')) prepared.set(transactionalId, seen);
        else prepared.delete(transactionalId);
        if (before === undefined || !status.startsWith('Complete')) return noCase;
        const sinceUs = openedUs.get(transactionalId) ?? 0;
        if (seen.observation.leaderEpoch >= before.observation.leaderEpoch)
          openedUs.delete(transactionalId);
        const wasAbsent = (partition: string): boolean =>
          isGone(logs, partition) || deleted.wasAbsent(partition, node, sinceUs);
        checkComplete(before, seen, isMarked, wasAbsent, report);
      },
    },
    onResponse: {
      WriteTxnMarkers(said) {
        for (const { partition, producer } of acknowledged(said)) {
          atRisk(respondsAfterReplication, { partition });
          if (isMarked(partition, producer)) continue; // holds
          const what = `the marker of producer ${producer} in ${partition}`;
          report(respondsAfterReplication, {
            about: { node: said.node, api: 'WriteTxnMarkers', what },
            atUs: said.atUs,
            partition,
            evidence: [statementEvidence('WriteTxnMarkers', said, { partition, producer })],
          });
        }
      },
    },
  };
}

/** Its topic was deleted, and no later topic of that name has a partition of that index. */
function isGone(logs: ClusterLogs, partition: string): boolean {
  const named = [...logs.all].filter(({ plainName }) => plainName === partition);
  return named.length > 0 && named.every(({ isDeleted }) => isDeleted);
}

function checkComplete(
  prepared: SeenOf<'transaction'>,
  seen: SeenOf<'transaction'>,
  isMarked: (partition: string, producer: string) => boolean,
  wasAbsent: (partition: string) => boolean,
  report: Report,
): void {
  const { coordinator, leaderEpoch, partitions, producerEpoch, producerId, transactionalId } =
    prepared.observation;
  // What one tells that was deposed may be of the transaction before.
  if (seen.observation.leaderEpoch < leaderEpoch) return noCase;
  const producer = `${producerId}/${producerEpoch}`;
  for (const partition of partitions) {
    atRisk(completesAfterMarkers, { partition: coordinator });
    if (isMarked(partition, producer)) continue; // holds
    report(completesAfterMarkers, {
      about: { transactionalId, partition, producer },
      atUs: seen.atUs,
      partition: coordinator,
      excusedBy: wasAbsent(partition) ? markerTopicDeleted : null,
      evidence: [eventEvidence(prepared), eventEvidence(seen)],
    });
  }
}

function* acknowledged({ answer, request }: Statement<typeof writeTxnMarkersApi>) {
  for (const [index, { producerId, topics }] of answer.markers.entries()) {
    const producer = `${producerId}/${request.markers[index]?.producerEpoch}`;
    for (const { name, partitions } of topics) {
      for (const { errorCode: code, partitionIndex } of partitions) {
        if (code === errorCode.none) yield { partition: `${name}-${partitionIndex}`, producer };
      }
    }
  }
}

interface Staged {
  readonly seen: SeenOf<'offset-staged'>;
  /** That of the coordinator which appended or loaded it. */
  readonly leaderEpoch: number;
  /** What its coordinator has told as stable since. */
  told: { readonly offset: Offset; readonly by: Evidence } | null;
}

/**
 * `stable-offsets` (KIP-447). An answer is held against a coordinator when the staged offset takes
 * effect: until then it may have been aborted or deleted.
 */
function stagedOffsets(report: Report): Invariant {
  /** The newest, by node, partition and group. */
  const all = new Map<string, Staged>();
  return {
    on: {
      'offset-staged'(seen) {
        const { group, leaderEpoch, node, partition } = seen.observation;
        all.set(`${node} ${partition} ${group}`, { seen, leaderEpoch, told: null });
      },
      'groups-loaded'({ observation: { coordinator, end, leaderEpoch, node } }) {
        const loaded = [...all.values()]
          .map(({ seen }) => seen)
          .filter(({ observation: one }) => one.coordinator === coordinator && one.at < end);
        for (const seen of loaded.sort((a, b) => a.atUs - b.atUs)) {
          const { group, partition } = seen.observation;
          all.set(`${node} ${partition} ${group}`, { seen, leaderEpoch, told: null });
        }
      },
      'offset-committed'(seen) {
        const { group, leaderEpoch, node, offset, partition, stagedAt } = seen.observation;
        if (stagedAt === undefined) return noCase;
        const key = `${node} ${partition} ${group}`;
        const staged = all.get(key);
        if (staged?.seen.observation.at !== stagedAt) return noCase;
        all.delete(key);
        if (staged.told === null || staged.leaderEpoch !== leaderEpoch) return holds;
        report(stableOffsets, {
          about: { group, partition, told: staged.told.offset, offset },
          atUs: seen.atUs,
          partition: null,
          evidence: [staged.told.by, eventEvidence(staged.seen), eventEvidence(seen)],
        });
      },
    },
    onResponse: {
      OffsetFetch(said) {
        if (!said.request.requireStable || all.size === 0) return noCase;
        for (const { code, ...says } of offsetsIn(said)) {
          const staged = all.get(`${said.node} ${says.partition} ${says.group}`);
          if (staged === undefined) continue; // no case
          atRisk(stableOffsets);
          if (code !== errorCode.none) continue; // no case
          staged.told ??= { offset: says.offset, by: statementEvidence('OffsetFetch', said, says) };
        }
      },
    },
  };
}

/** Before version 8 an answer is of one group, and does not name it. */
function* offsetsIn({ answer, request }: Statement<typeof offsetFetchApi>) {
  for (const { groupId: group, topics = [] } of [
    ...(answer.groups ?? []),
    { ...answer, groupId: request.groupId },
  ]) {
    for (const { name, partitions } of topics) {
      for (const { committedOffset: offset, errorCode: code, partitionIndex } of partitions) {
        yield { group, partition: `${name}-${partitionIndex}`, offset, code };
      }
    }
  }
}

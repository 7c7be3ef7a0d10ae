/** Reads the deliveries and acknowledgements in ShareFetch and ShareAcknowledge. */
import { getOrCreate } from '../../../base/collections.ts';
import { shareFetchApi } from '../../../kafka/protocol/apis/78-share-fetch.ts';
import { shareAcknowledgeApi } from '../../../kafka/protocol/apis/79-share-acknowledge.ts';
import type { RequestOf, ResponseInput } from '../../../kafka/protocol/schema.ts';
import { acquireMode } from '../../../kafka/protocol/share-fields.ts';
import { baseOffset, crc, lastOffset, recordCount } from '../../../kafka/records/batch.ts';
import { forEachBatch } from '../../../kafka/records/reader.ts';
import type { Acknowledgement, Acquisition, PartitionFacts, SessionStep } from './facts.ts';
import { recordAt, type ShareTraffic } from './traffic.ts';

type Asked = RequestOf<typeof shareFetchApi>['topics'][number]['partitions'][number];
type Result = ResponseInput<typeof shareFetchApi>['responses'][number]['partitions'][number];

export function readSessions(traffic: ShareTraffic): void {
  // The fields of ShareAcknowledge are a subset of those of ShareFetch.
  for (const api of [shareFetchApi, shareAcknowledgeApi as unknown as typeof shareFetchApi])
    traffic.exchanges.on(api, (request, at) => {
      const group = traffic.groups.get(request.groupId);
      if (group === undefined) return null;
      const isFetch = api === shareFetchApi;
      const named = request.topics.flatMap(({ topicId, partitions }) =>
        partitions.map(
          (one) => [traffic.partition(group, topicId, one.partitionIndex), one] as const,
        ),
      );
      const all = getOrCreate(group.sessions, `${at.node} ${request.memberId}`, () => []);
      const isStrict = request.shareAcquireMode === acquireMode.recordLimit || request.isRenewAck;
      const step: SessionStep = {
        at,
        member: String(request.memberId),
        epoch: request.shareSessionEpoch,
        all,
        position: all.length,
        added: isFetch ? named.map(([partition]) => partition) : [],
        forgotten: isFetch ? traffic.partitions(group, request.forgottenTopicsData) : [],
        maxRecords: isFetch ? request.maxRecords : 0,
        completesBatch: !isStrict,
        acquired: [],
        code: null,
      };
      all.push(step);
      const sent = new Map(named.map(([one, asked]) => [one, acknowledged(one, asked, step)]));
      return ({ errorCode, responses, acquisitionLockTimeoutMs }) => {
        step.code = errorCode;
        if (errorCode !== 0) for (const one of sent.values()) one.code = errorCode;
        for (const { topicId, partitions } of responses)
          for (const result of partitions) {
            const partition = traffic.partition(group, topicId, result.partitionIndex);
            const one = sent.get(partition);
            if (one) one.code ??= isFetch ? result.acknowledgeErrorCode : result.errorCode;
            if (isFetch && result.acquiredRecords.length > 0)
              delivered(partition, result, step, acquisitionLockTimeoutMs);
          }
      };
    });
}

function acknowledged(partition: PartitionFacts, asked: Asked, step: SessionStep): Acknowledgement {
  const of: Acknowledgement = { step, records: [], code: null };
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of asked.acknowledgementBatches)
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      const record = recordAt(partition, offset);
      record.acknowledgements.push({ type: types[offset - firstOffset] ?? types[0]!, of });
      of.records.push(record);
    }
  if (of.records.length > 0) partition.acknowledgements.push(of);
  return of;
}

function delivered(
  partition: PartitionFacts,
  result: Result,
  step: SessionStep,
  lockMs: number,
): void {
  const ranges = result.acquiredRecords.map((one) => ({ ...one }));
  const batches: Acquisition['batches'][number][] = [];
  forEachBatch(result.records ?? new Uint8Array(0), (bytes, position) => {
    // Compaction can leave a batch without records.
    if (recordCount(bytes, position) === 0) return;
    batches.push({
      baseOffset: baseOffset(bytes, position),
      lastOffset: lastOffset(bytes, position),
      crc: crc(bytes, position),
    });
  });
  const logEnd = partition.logs.committed.end;
  const stableEnd = partition.logs.firstOpen ?? logEnd;
  step.acquired.push({ partition, ranges, batches, lockMs, logEnd, stableEnd });
  for (const range of ranges) {
    const delivery = { step, count: range.deliveryCount };
    for (let offset = range.firstOffset; offset <= range.lastOffset; offset++)
      recordAt(partition, offset).deliveries.push(delivery);
  }
}

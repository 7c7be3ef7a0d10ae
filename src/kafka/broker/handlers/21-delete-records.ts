/**
 * DeleteRecords, versions 0–2.
 * - Makes all below an offset unreadable, on all replicas; −1 stands for the high watermark. It is
 *   answered once every living replica has done so, with the lowest offset that any still has.
 * - Above the high watermark it is OFFSET_OUT_OF_RANGE, in a topic that is only compacted
 *   POLICY_VIOLATION, in one of the cluster's own INVALID_TOPIC_EXCEPTION.
 */
import { deleteRecordsApi } from '../../protocol/apis/21-delete-records.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { DeletionResult } from '../../replication/leader/record-deletions.ts';
import { serve } from '../../rpc/served-api.ts';
import type { BrokerHandler } from '../context.ts';

const handleDeleteRecords: BrokerHandler<typeof deleteRecordsApi> = (context, request) => {
  const { topics, timeoutMs } = request.body;
  const wanted = topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: index, offset }) => ({ topic, index, offset })),
  );
  const done = request.guard((results: readonly DeletionResult[]) => {
    let next = 0;
    const answers = topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => {
        const { code, lowWatermark } = results[next++] as DeletionResult;
        const isDone = code === errorCode.none;
        return { partitionIndex, errorCode: code, lowWatermark: isDone ? lowWatermark : -1 };
      }),
    }));
    request.respond({ topics: answers });
  });
  context.replicas.deleteRecords(wanted, timeoutMs, done);
};

export const servedDeleteRecords = serve(deleteRecordsApi, [0, 2], handleDeleteRecords);

/**
 * WriteTxnMarkers, versions 1–2, from coordinators of transactions.
 * - Each partition's leader appends the marker and answers when it is replicated. In the offsets
 *   topic that is the group coordinator, whose offsets take effect with it.
 * - A marker of an older epoch than the producer has there is INVALID_PRODUCER_EPOCH, one of an
 *   older coordinator TRANSACTION_COORDINATOR_FENCED.
 * 2: the protocol of the transaction, by which the epoch is checked (KIP-1228).
 */
import { zeroUuid } from '../../../base/ids.ts';
import { offsetsTopic } from '../../metadata/internal-topics.ts';
import {
  type WriteTxnMarkersRequest,
  writeTxnMarkersApi,
} from '../../protocol/apis/27-write-txn-markers.ts';
import { errorCode } from '../../protocol/errors.ts';
import { buildEndMarker } from '../../records/control.ts';
import type { ProducePartition } from '../../replication/contract.ts';
import { serve } from '../../rpc/served-api.ts';
import type { BrokerContext, BrokerHandler } from '../context.ts';

type Marker = WriteTxnMarkersRequest['markers'][number];
type Tell = (marker: Marker, topic: string, index: number, code: number) => void;

/** Others on the same connection wait as well: what takes longer is asked for again. */
const timeoutMs = 5000;

const handleWriteTxnMarkers: BrokerHandler<typeof writeTxnMarkersApi> = (context, request) => {
  const { markers } = request.body;
  const codes = new Map<Marker, Map<string, number>>(markers.map((marker) => [marker, new Map()]));
  let left = 1;
  for (const { topics } of markers) {
    for (const { partitionIndexes } of topics) left += partitionIndexes.length;
  }
  const settle = request.guard((): void => {
    left -= 1;
    if (left > 0) return;
    request.respond({ markers: markers.map((marker) => answerTo(marker, codes.get(marker))) });
  });
  const tell: Tell = (marker, topic, index, code) => {
    codes.get(marker)?.set(`${topic}-${index}`, code);
    settle();
  };
  for (const marker of markers) write(context, marker, tell);
  settle();
};

function write(context: BrokerContext, marker: Marker, tell: Tell): void {
  const { coordinatorEpoch, producerEpoch, producerId, transactionVersion } = marker;
  const isCommit = marker.transactionResult;
  const type = isCommit ? 'commit' : 'abort';
  const timestamp = context.host.clock.wallMs();
  const partitions: ProducePartition[] = [];
  for (const { name: topic, partitionIndexes } of marker.topics) {
    for (const index of partitionIndexes) {
      if (topic === offsetsTopic) {
        const ended = {
          producerId,
          producerEpoch,
          isCommit,
          coordinatorEpoch,
          transactionVersion,
        };
        context.groups.endTransaction(index, ended, (code) => tell(marker, topic, index, code));
      } else {
        const end = { type, coordinatorEpoch, timestamp } as const;
        const records = buildEndMarker(producerId, producerEpoch, end);
        const terms = { transactionVersion };
        partitions.push({ topicId: zeroUuid, topic, index, records, marker: terms });
      }
    }
  }
  if (partitions.length === 0) return;
  context.replicas.produce({ acks: -1, timeoutMs, partitions }, (results) => {
    for (const [at, { index, topic }] of partitions.entries()) {
      tell(marker, topic, index, results[at]?.errorCode ?? errorCode.unknownServerError);
    }
  });
}

const answerTo = (
  { producerId, topics }: Marker,
  codes: ReadonlyMap<string, number> = new Map(),
) => ({
  producerId,
  topics: topics.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({
      partitionIndex,
      errorCode: codes.get(`${name}-${partitionIndex}`) ?? errorCode.unknownServerError,
    })),
  })),
});

export const servedWriteTxnMarkers = serve(writeTxnMarkersApi, [1, 2], handleWriteTxnMarkers);

/**
 * Verifies that a successful DeleteRecords response has a low watermark at or above the requested
 * offset. It does not verify the replicas themselves, or a request for several partitions.
 */
import { atRisk, skipped } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import type { deleteRecordsApi } from '../../../kafka/protocol/apis/21-delete-records.ts';
import type { KafkaEvents } from '../../model/events.ts';
import type { CheckContext } from '../definition.ts';
import type { Statement } from '../requests.ts';
import { awaitedOtherPartition, deletionWithoutOffset } from './excuses.ts';
import { deletedWhenAcknowledged } from './properties.ts';

export function deletedRecordsCheck({ report }: CheckContext): EventHandlers<KafkaEvents> {
  return {
    'response DeleteRecords': (message) => {
      const { atUs, node, request, answer } = message as Statement<typeof deleteRecordsApi>;
      const offsets = new Map(
        request.topics.flatMap(({ name, partitions }) =>
          partitions.map(({ partitionIndex, offset }) => [`${name}-${partitionIndex}`, offset]),
        ),
      );
      for (const { name, partitions } of answer.topics) {
        for (const { errorCode, lowWatermark = -1, partitionIndex } of partitions) {
          const partition = `${name}-${partitionIndex}`;
          const offset = offsets.get(partition);
          if (errorCode !== 0 || offset === undefined) continue; // no case
          if (offset < 0 || offsets.size > 1) {
            const excuse = offset < 0 ? deletionWithoutOffset : awaitedOtherPartition;
            skipped(deletedWhenAcknowledged, excuse);
            continue;
          }
          atRisk(deletedWhenAcknowledged);
          if (lowWatermark >= offset) continue; // holds
          report(deletedWhenAcknowledged, {
            about: { node, partition, offset, lowWatermark },
            atUs,
            partition,
            evidence: [{ is: 'answer', atUs, node, api: message.api, says: { lowWatermark } }],
          });
        }
      }
    },
  };
}

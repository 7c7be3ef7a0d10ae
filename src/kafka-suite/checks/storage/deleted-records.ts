/**
 * Verifies that a successful DeleteRecords response has a low watermark at or above the requested
 * offset. It does not verify the replicas themselves, a request without an offset, or one for
 * several partitions, where a replica can return while the response waits for another partition.
 */
import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import type { deleteRecordsApi } from '../../../kafka/protocol/apis/21-delete-records.ts';
import type { KafkaEvents } from '../../model/events.ts';
import type { CheckContext } from '../definition.ts';
import type { Statement } from '../requests.ts';
import { deletedWhenAcknowledged } from './properties.ts';

export function deletedRecordsCheck({ report }: CheckContext): EventHandlers<KafkaEvents> {
  return {
    'response DeleteRecords': (message) => {
      const { atUs, node, request, answer } = message as Statement<typeof deleteRecordsApi>;
      const [asked, ...others] = request.topics.flatMap(({ partitions }) => partitions);
      const told = answer.topics[0]?.partitions[0];
      if (asked === undefined || others.length > 0 || told?.errorCode !== 0) return;
      if (asked.offset < 0) return;
      atRisk(deletedWhenAcknowledged);
      const { offset, partitionIndex } = asked;
      const { lowWatermark = -1 } = told;
      if (lowWatermark >= offset) return;
      const partition = `${answer.topics[0]!.name}-${partitionIndex}`;
      report(deletedWhenAcknowledged, {
        about: { node, partition, offset, lowWatermark },
        atUs,
        partition,
        evidence: [{ is: 'answer', atUs, node, api: message.api, says: { lowWatermark } }],
      });
    },
  };
}

/**
 * Verifies in both directions that a leader fences ListOffsets and OffsetForLeaderEpoch by its
 * epoch (KIP-320), and that the end of an epoch is where its log has it (KIP-101). It does not
 * verify the responses of a broker that does not lead the partition.
 */

import type { LeaderEpoch } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { listOffsetsApi } from '../../../kafka/protocol/apis/02-list-offsets.ts';
import type { offsetForLeaderEpochApi } from '../../../kafka/protocol/apis/23-offset-for-leader-epoch.ts';
import { errorCode, errorName } from '../../../kafka/protocol/errors.ts';
import type { KafkaEvents } from '../../model/events.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { Report } from '../contract.ts';
import type { CheckContext } from '../definition.ts';
import type { Statement } from '../requests.ts';
import { ifDamaged } from '../storage/excuses.ts';
import { epochEndAsWritten, fencedByLeaderEpoch } from './properties.ts';

const { none, fencedLeaderEpoch, unknownLeaderEpoch } = errorCode;

/** `asked` is −1 if the request has no epoch. Other errors are not checked. */
export function checkFencing(
  { node, partition, leadsIn: epoch, metadataEpoch }: ReplicaLog,
  { api, atUs }: { readonly api: string; readonly atUs: number },
  asked: LeaderEpoch,
  code: number,
  report: Report,
): void {
  if (epoch < 0 || (code !== none && code !== fencedLeaderEpoch && code !== unknownLeaderEpoch))
    return noCase;
  if (asked >= 0) atRisk(fencedByLeaderEpoch);
  const due =
    asked === -1 || asked === epoch ? none : asked < epoch ? fencedLeaderEpoch : unknownLeaderEpoch;
  if (code === due || (code === fencedLeaderEpoch && asked >= 0 && asked < metadataEpoch))
    return holds;
  const says = { partition, asked, error: errorName(code) };
  report(fencedByLeaderEpoch, {
    about: { ...says, node, api, epoch },
    atUs,
    partition,
    evidence: [{ is: 'answer', atUs, node, api, says }],
  });
}

export function leaderEpochs({ logs, report }: CheckContext): EventHandlers<KafkaEvents> {
  const opened = new Map<string, ReplicaLog>();
  return {
    'log-opened': ({ observation: { node, partition, topicId } }) =>
      void opened.set(`${node} ${partition}`, logs.partition(partition, topicId).replica(node)),
    'response ListOffsets': (message) => {
      const { node, request, answer } = message as unknown as Statement<typeof listOffsetsApi>;
      for (const [at, { name, partitions }] of answer.topics.entries()) {
        for (const [nth, told] of partitions.entries()) {
          const log = opened.get(`${node} ${name}-${told.partitionIndex}`);
          const asked = request.topics[at]?.partitions[nth];
          if (log && asked?.partitionIndex === told.partitionIndex)
            checkFencing(log, message, asked.currentLeaderEpoch, told.errorCode, report);
        }
      }
    },
    'response OffsetForLeaderEpoch': (message) => {
      const { node, atUs, request, answer } = message as unknown as Statement<
        typeof offsetForLeaderEpochApi
      >;
      for (const [at, { topic, partitions }] of answer.topics.entries()) {
        for (const [
          nth,
          { partition: index, errorCode: code, endOffset = -1 },
        ] of partitions.entries()) {
          const log = opened.get(`${node} ${topic}-${index}`);
          const asked = request.topics[at]?.partitions[nth];
          if (log === undefined || asked?.partition !== index) continue; // no case
          checkFencing(log, message, asked.currentLeaderEpoch, code, report);
          if (code !== none || endOffset < 0) continue; // no case
          if (!log.isDamaged) atRisk(epochEndAsWritten);
          if (endsAt(log, asked.leaderEpoch, endOffset)) continue; // holds
          const says = { partition: log.partition, epoch: asked.leaderEpoch, offset: endOffset };
          report(epochEndAsWritten, {
            about: { ...says, node },
            atUs,
            partition: log.partition,
            evidence: [{ is: 'answer', atUs, node, api: message.api, says }],
            excusedBy: ifDamaged(log),
          });
        }
      }
    },
  };
}

/** No batch below `end` is of a later epoch, and all from there on are. */
function endsAt(log: ReplicaLog, epoch: LeaderEpoch, end: number): boolean {
  const at = log.indexOf(end);
  const [below, above] = [log.batch(at - 1), log.batch(at)];
  const isBelowLater = below && below.lastOffset >= log.start && below.leaderEpoch > epoch;
  return end <= log.end && !isBelowLater && (above?.leaderEpoch ?? Infinity) > epoch;
}

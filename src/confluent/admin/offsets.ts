/** Requests about the offsets in a partition's log. */
import { Admin, type OffsetOf } from '../../kafka/client/admin/admin.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import type { TopicPartition } from '../../kafka/client/group/topic-partition.ts';
import type { Session } from '../connection/session.ts';
import { codeOf, codes, Failure, plainError } from '../errors.ts';
import { int32 } from '../settings/kinds.ts';
import { requestMetadata } from './topics.ts';

const limited = (timeoutMs: number) => ({ timeoutMs: timeoutMs < 0 ? int32 : timeoutMs | 0 });

async function mustExist(session: Session, all: readonly TopicPartition[], timeoutMs: number) {
  const isKnown = ({ topic, partition }: TopicPartition): boolean =>
    session.parts.cache.partition(topic, partition) !== undefined;
  if (all.every(isKnown)) return;
  await requestMetadata(session, [...new Set(all.map(({ topic }) => topic))], timeoutMs);
  if (!all.every(isKnown)) throw new Failure(codes.unknownPartition);
}

/** Each `offset` is a timestamp, or −1 for the end, −2 for the start, −3 for the newest record. */
export async function lookUpOffsets(
  session: Session,
  queries: readonly OffsetToCommit[],
  timeoutMs: number,
  readsCommitted = session.settings.global.values['isolation.level'] === 'read_committed',
): Promise<OffsetOf[]> {
  await mustExist(session, queries, timeoutMs);
  return new Admin(session.parts).listOffsets(
    queries.map(({ topic, partition, offset }) => ({
      topic,
      partition,
      at: { timestamp: Number(offset) },
    })),
    { ...limited(timeoutMs), ...(readsCommitted && { isolation: 'read_committed' }) },
  );
}

export async function readRecordBounds(session: Session, of: TopicPartition, timeoutMs: number) {
  const queries = [-2, -1].map((offset) => ({ ...of, offset }));
  const [low, high] = await lookUpOffsets(session, queries, timeoutMs);
  return { lowOffset: low!.offset, highOffset: high!.offset };
}

export async function deleteRecords(
  session: Session,
  { topic, partition, offset }: OffsetToCommit,
  timeoutMs: number,
): Promise<object> {
  try {
    await mustExist(session, [{ topic, partition }], timeoutMs);
    const target = { topic, partition, below: offset };
    const lowWatermark = await new Admin(session.parts).deleteRecords(target, limited(timeoutMs));
    return { topic, partition, lowWatermark };
  } catch (error) {
    if (codeOf(error) === codes.timedOut) throw error;
    return { topic, partition, lowWatermark: -1, error: plainError(codeOf(error)) };
  }
}

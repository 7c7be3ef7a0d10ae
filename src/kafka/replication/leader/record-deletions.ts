/**
 * Deletions that a client asks for (DeleteRecords): the leader moves the start of its log, its
 * followers hear of that with their fetches, and the answer waits until all that live have
 * followed.
 */
import type { Offset } from '../../../base/ids.ts';
import { zeroUuid } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import { isReservedTopic } from '../../metadata/internal-topics.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Completions } from '../completions.ts';
import type { ProduceResult } from '../contract.ts';
import type { Deadlines } from '../deadlines.ts';
import type { HostedPartitions } from '../hosted-partitions.ts';
import type { Partition } from '../partition.ts';
import { DelayedProduce } from './delayed-produce.ts';

export interface Deletion {
  readonly topic: string;
  readonly index: number;
  /** −1: up to the high watermark. */
  readonly offset: Offset;
}

export interface DeletionResult {
  readonly code: number;
  /** The lowest start among living replicas. */
  readonly lowWatermark: Offset;
}

export interface DeletionOptions {
  readonly hosted: HostedPartitions;
  readonly completions: Completions;
  readonly deadlines: Deadlines;
  readonly codeOf: (error: unknown, doing: string) => number;
}

/** `done` runs once, in the order asked for. */
export function deleteRecords(
  { hosted, completions, deadlines, codeOf }: DeletionOptions,
  wanted: readonly Deletion[],
  timeoutMs: number,
  done: (results: readonly DeletionResult[]) => void,
): void {
  const found = wanted.map(({ topic, index }) =>
    isReservedTopic(topic)
      ? errorCode.invalidTopicException
      : hosted.find({ topicId: zeroUuid, topic, index }),
  );
  const results = wanted.map(({ topic }) => ({ topic, errorCode: 0 }) as ProduceResult);
  const answer = (settled: readonly ProduceResult[]): void =>
    done(
      settled.map(({ errorCode: code }, at) => {
        const partition = found[at] as Partition | number;
        const lowWatermark = typeof partition === 'number' ? -1 : partition.lowWatermark;
        return { code, lowWatermark };
      }),
    );
  const waiting = new DelayedProduce(results, answer, completions, deadlines);
  let waits = false;
  for (const [slot, { offset }] of wanted.entries()) {
    const partition = found[slot] as Partition | number;
    try {
      const code = typeof partition === 'number' ? partition : errorCode.none;
      results[slot] = { ...(results[slot] as ProduceResult), errorCode: code };
      if (typeof partition === 'number') continue;
      const to = partition.deleteRecords(offset);
      if (partition.lowWatermark >= to) continue;
      waiting.waitFor(slot, to, partition.waiters.deletions);
      waits = true;
    } catch (error) {
      const code = codeOf(error, 'deleting records');
      results[slot] = { ...(results[slot] as ProduceResult), errorCode: code };
    }
  }
  if (waits) deadlines.add(waiting, msToMicros(Math.max(timeoutMs, 0)));
  else answer(results);
  completions.drain();
}

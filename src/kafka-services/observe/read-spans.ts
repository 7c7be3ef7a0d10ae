/**
 * Records the spans of offsets that each process of a service reads, and how it came to the start
 * of each. A broker sees no call of `seek`. It recognizes a reset by its requests: the client
 * learns that it has no valid offset, asks for the end of the log, and fetches there.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros, Offset } from '../../base/ids.ts';
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../kafka/protocol/apis/02-list-offsets.ts';
import type { OffsetFetchResponse } from '../../kafka/protocol/apis/09-offset-fetch.ts';
import type { KafkaProcess } from './process-state.ts';
import type { ClientRequest, Recorder, RequestHandlers } from './recorder.ts';

/** Offsets of one partition that one process fetched without leaving any out. */
export interface ReadSpan {
  readonly client: KafkaProcess;
  /** The groups that had assigned the partition to the process. A Fetch request names none. */
  readonly groups: readonly string[];
  /** When it first fetched `from`. */
  readonly atUs: Micros;
  readonly from: Offset;
  /** The offset after the last one that it was delivered. */
  to: Offset;
  /** Why its client moved to the end of the log; null if `from` has another origin. */
  readonly reset: 'no-commit' | 'out-of-range' | null;
  /** The client asked for the end of the log and began there, not at a committed offset. */
  readonly isAtEnd?: boolean;
  /** Offsets within the span at which the broker had no batch any more. */
  readonly holes: { readonly from: Offset; readonly to: Offset }[];
}

/** What a process has learned about a partition since it last fetched it. */
interface Lookup {
  readonly groupsWithoutCommit: Set<string>;
  isOutOfRange: boolean;
  /** It asked for another offset before it asked for the end, so the end is not its default. */
  hasOtherDefault: boolean;
  readonly ends: Offset[];
}

interface PartitionReader {
  readonly spans: ReadSpan[];
  lookup: Lookup | null;
  /** The ends of the log and the committed offsets that it was told since its last fetch. */
  readonly told: Record<'ends' | 'commits', Offset[]>;
}

const latestTimestamp = -1;

export class ReadSpans implements RequestHandlers {
  /** By partition, in order of time. */
  readonly all = new Map<string, ReadSpan[]>();
  readonly #readers = new Map<KafkaProcess, Map<string, PartitionReader>>();
  readonly #recorder: Recorder;

  constructor(recorder: Recorder) {
    this.#recorder = recorder;
  }

  readonly onResponse = {
    OffsetFetch: (request: ClientRequest<{ groupId: string }>, response: OffsetFetchResponse) => {
      const { service, body } = request;
      if (service === undefined) return;
      const single = { groupId: body.groupId, topics: response.topics ?? [] };
      for (const { groupId, topics } of [single, ...(response.groups ?? [])]) {
        for (const topic of topics) {
          for (const { partitionIndex, committedOffset = -1, errorCode } of topic.partitions) {
            if (errorCode) continue;
            const partition = this.#recorder.partitionOf(topic, partitionIndex);
            const reader = this.#readerOf(service, partition);
            reader.told.commits.push(committedOffset);
            if (committedOffset < 0) lookupOf(reader).groupsWithoutCommit.add(groupId);
            else reader.lookup?.groupsWithoutCommit.delete(groupId);
          }
        }
      }
    },
    ListOffsets: (request: ClientRequest<ListOffsetsRequest>, response: ListOffsetsResponse) => {
      const { service, body } = request;
      if (service === undefined) return;
      for (const topic of response.topics) {
        const asked = body.topics.find(({ name }) => name === topic.name)?.partitions ?? [];
        for (const { partitionIndex: index, offset = -1 } of topic.partitions) {
          const partition = this.#recorder.partitionOf(topic, index);
          const { lookup, told } = this.#readerOf(service, partition);
          const timestamp = asked.find((one) => one.partitionIndex === index)?.timestamp;
          if (timestamp === latestTimestamp) told.ends.push(offset);
          if (lookup === null || offset < 0) continue;
          if (timestamp === latestTimestamp) lookup.ends.push(offset);
          else if (lookup.ends.length === 0) lookup.hasOtherDefault = true;
        }
      }
    },
  };

  fetched(client: KafkaProcess, partition: string, offset: Offset): void {
    const reader = this.#readerOf(client, partition);
    const groups = [...client.groups]
      .filter(([, { assigned, leftUs }]) => leftUs === null && assigned.includes(partition))
      .flatMap(([group, { isShared }]) => (isShared ? [] : group));
    const reset = resetOf(reader.lookup, groups, offset);
    const [ends, commits] = [reader.told.ends.splice(0), reader.told.commits.splice(0)];
    reader.lookup = null;
    const last = reader.spans.at(-1);
    if (last !== undefined && reaches(last, offset) && `${last.groups}` === `${groups}`) return;
    const atUs = this.#recorder.now;
    const start = {
      from: offset,
      reset,
      isAtEnd: ends.includes(offset) && !commits.includes(offset),
    };
    const span: ReadSpan = { client, groups, atUs, ...start, to: offset, holes: [] };
    reader.spans.push(span);
    getOrCreate(this.all, partition, () => []).push(span);
  }

  /** The response to a fetch of `asked` had the offsets of `range`. */
  delivered(
    client: KafkaProcess,
    partition: string,
    asked: Offset,
    range: { readonly from: Offset; readonly to: Offset },
  ): void {
    const span = this.#readerOf(client, partition).spans.findLast((one) => reaches(one, asked));
    if (span === undefined) return;
    if (range.from > span.to) span.holes.push({ from: span.to, to: range.from });
    span.to = Math.max(span.to, range.to);
  }

  /** The broker rejected a fetch of `asked` with OFFSET_OUT_OF_RANGE. */
  rejected(client: KafkaProcess, partition: string, asked: Offset): void {
    const reader = this.#readerOf(client, partition);
    lookupOf(reader).isOutOfRange = true;
    const last = reader.spans.at(-1);
    // An offset beyond the end, as in a recreated topic, is no position that passes records.
    if (last?.from !== asked || last.to !== asked) return;
    const all = this.all.get(partition)!;
    all.splice(all.lastIndexOf(reader.spans.pop()!), 1);
  }

  #readerOf(client: KafkaProcess, partition: string): PartitionReader {
    const readers = getOrCreate(this.#readers, client, () => new Map<string, PartitionReader>());
    return getOrCreate(readers, partition, () => ({
      spans: [],
      lookup: null,
      told: { ends: [], commits: [] },
    }));
  }
}

const reaches = ({ from, to }: ReadSpan, offset: Offset): boolean => from <= offset && offset <= to;

function lookupOf(reader: PartitionReader): Lookup {
  reader.lookup ??= {
    groupsWithoutCommit: new Set(),
    isOutOfRange: false,
    hasOtherDefault: false,
    ends: [],
  };
  return reader.lookup;
}

function resetOf(lookup: Lookup | null, groups: string[], offset: Offset): ReadSpan['reset'] {
  if (lookup === null || lookup.hasOtherDefault || !lookup.ends.includes(offset)) return null;
  if (lookup.isOutOfRange) return 'out-of-range';
  return groups.some((group) => lookup.groupsWithoutCommit.has(group)) ? 'no-commit' : null;
}

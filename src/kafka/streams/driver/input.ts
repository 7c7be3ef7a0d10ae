/** The fetched records of one source partition that a task has not processed yet. */
import type { ConsumedRecord } from '../../client/consume/consumer-types.ts';
import type { OffsetToCommit } from '../../client/group/offset-requests.ts';
import type { DecodedRecord, Source } from '../contract.ts';

export class Input {
  readonly topic: string;
  readonly partition: number;
  /** Its index among the sources. */
  readonly index: number;
  readonly #source: Source;
  #records: ConsumedRecord[] = [];
  #next = 0;
  #decoded: DecodedRecord | null = null;
  /** The last record that was taken since the last commit. */
  #taken: ConsumedRecord | null = null;

  constructor(topic: string, partition: number, source: Source, index: number) {
    this.topic = topic;
    this.partition = partition;
    this.index = index;
    this.#source = source;
  }

  get length(): number {
    return this.#records.length - this.#next;
  }

  push(record: ConsumedRecord): void {
    if (this.#next > this.length)
      [this.#records, this.#next] = [this.#records.slice(this.#next), 0];
    this.#records.push(record);
  }

  /** The next record that can be decoded. Those before it go to `onError`. */
  peek(onError: (error: unknown, record: ConsumedRecord) => void): DecodedRecord | null {
    while (this.#decoded === null && this.length > 0) {
      try {
        this.#decoded = this.#source.decode(this.#records[this.#next]!);
      } catch (error) {
        onError(error, this.take());
      }
    }
    return this.#decoded;
  }

  take(): ConsumedRecord {
    this.#decoded = null;
    this.#taken = this.#records[this.#next++]!;
    return this.#taken;
  }

  get hasProgress(): boolean {
    return this.#taken !== null;
  }

  /** Returns the offset to commit, once. Call it only with progress. */
  takeOffset(): OffsetToCommit {
    const { topic, partition, offset, leaderEpoch } = this.#taken!;
    this.#taken = null;
    return { topic, partition, offset: offset + 1, leaderEpoch };
  }
}

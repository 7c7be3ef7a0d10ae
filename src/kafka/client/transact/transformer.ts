/**
 * Consume, transform, produce, so that each record has its effect once: what is polled, what comes
 * of it and how far the group has read count together. The group checks the offsets by who read
 * them (KIP-447), so a member that has lost its partitions meanwhile commits nothing.
 *
 * Where a transaction was aborted the records come again. Where nobody knows how it ended, the next
 * producer settles it, and reading goes on behind what is committed then, but never before the
 * records of the failed step.
 */

import { mark } from '../../../base/mark.ts';
import type { ConsumedRecord } from '../consume/consumer-types.ts';
import { ClientError } from '../errors.ts';
import type { GroupConsumer } from '../group/group-consumer.ts';
import type { OffsetToCommit } from '../group/offset-requests.ts';
import { keyOf, type TopicPartition } from '../group/topic-partition.ts';
import type { ProducerRecord, Receipt } from '../produce/producer-types.ts';
import type { TransactionalProducer } from './transactional-producer.ts';

export interface TransformerOptions {
  /** With `enableAutoCommit: false` and, where others write transactions, `read_committed`. */
  readonly consumer: GroupConsumer;
  readonly groupId: string;
  /** Asked for at the start, and whenever the one before is over. */
  readonly newProducer: () => TransactionalProducer;
  readonly transform: (records: readonly ConsumedRecord[]) => readonly ProducerRecord[];
  readonly maxRecords?: number;
  /** Where each result stands, in the order of `transform`; it counts once `step` resolves. */
  readonly onSent?: (receipt: Receipt, at: number) => void;
  /** Called after the offsets are sent. The commit waits for the promise, if there is one. */
  readonly beforeCommit?: () => Promise<void> | undefined;
}

export class Transformer {
  readonly #options: TransformerOptions;
  #producer: TransactionalProducer | null = null;
  #isClosed = false;
  /** Where the first record stands of each partition that has to be read again. */
  #again = new Map<string, TopicPartition & { readonly offset: number }>();

  constructor(options: TransformerOptions) {
    this.#options = options;
  }

  /**
   * Deals with what waits to be polled, in one transaction; the number of records, 0 where none
   * waited. Rejects with a ClientError where that did not succeed: call it again.
   */
  async step(): Promise<number> {
    const producer = await this.#ready();
    const { consumer, groupId, maxRecords, onSent, transform } = this.#options;
    const records = consumer.poll(maxRecords);
    if (records.length === 0) return 0;
    // As it was when it read them: a later generation may have given them to others.
    const member = consumer.owner;
    this.#again = new Map(records.toReversed().map((record) => [keyOf(record), record]));
    try {
      producer.beginTransaction();
      for (const [at, record] of transform(records).entries()) {
        producer.send(record, (_, receipt) => {
          if (receipt !== null) onSent?.(receipt, at);
        });
      }
      await producer.sendOffsets(offsetsBehind(records), { groupId, member });
      const held = this.#options.beforeCommit?.();
      if (held !== undefined) await held;
      await producer.commitTransaction();
      this.#again.clear();
      return records.length;
    } catch (error) {
      if (producer.isOpen) await producer.abortTransaction().catch(() => {});
      throw error;
    }
  }

  /** Ends now, whatever is under way. */
  close(): void {
    this.#isClosed = true;
    this.#producer?.abort();
  }

  /** A producer with no transaction open, and a consumer that reads on where it has to. */
  async #ready(): Promise<TransactionalProducer> {
    let producer = this.#producer;
    if (producer === null || !producer.isReady) {
      producer?.abort();
      if (this.#isClosed) throw new ClientError('closed', 'the transformer is closed');
      producer = this.#options.newProducer();
      this.#producer = producer;
      await producer.initTransactions();
    }
    if (this.#again.size > 0) await this.#goBack();
    return producer;
  }

  /** Every transaction of ours has ended by now: what is committed says how. */
  async #goBack(): Promise<void> {
    const { consumer } = this.#options;
    const owned = new Set(consumer.assignment().map(keyOf));
    const wanted = [...this.#again.values()].filter((each) => owned.has(keyOf(each)));
    const committed = wanted.length === 0 ? [] : await consumer.committed(wanted);
    const offsets = new Map(committed.map((each) => [keyOf(each), each]));
    const stillOwned = new Set(consumer.assignment().map(keyOf));
    for (const { offset, partition, topic } of wanted) {
      const key = keyOf({ topic, partition });
      const found = offsets.get(key);
      if (!stillOwned.has(key)) continue;
      if (found !== undefined && found.offset > offset) mark('failed-step-was-committed');
      // An older offset may be out of range, and another reset to the end would skip these records.
      if (found === undefined || found.offset < offset) consumer.seek(topic, partition, offset);
      else consumer.seek(topic, partition, found.offset, found.leaderEpoch);
    }
    this.#again.clear();
  }
}

export function offsetsBehind(records: readonly ConsumedRecord[]): OffsetToCommit[] {
  const last = new Map(records.map((record) => [keyOf(record), record]));
  return Array.from(last.values(), ({ leaderEpoch, offset, partition, topic }) => ({
    topic,
    partition,
    offset: offset + 1,
    leaderEpoch,
  }));
}

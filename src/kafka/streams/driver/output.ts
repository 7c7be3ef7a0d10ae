/** Writes results and changelogs, and commits them with the input offsets. */
import type { Offset } from '../../../base/ids.ts';
import type { KafkaClient } from '../../client/client.ts';
import type { ClientError } from '../../client/errors.ts';
import type { GroupConsumer } from '../../client/group/group-consumer.ts';
import type { MemberIdentity } from '../../client/group/member/membership.ts';
import type { OffsetToCommit } from '../../client/group/offset-requests.ts';
import type { Producer } from '../../client/produce/producer.ts';
import type { OnSent, ProducerRecord } from '../../client/produce/producer-types.ts';
import { TransactionalProducer } from '../../client/transact/transactional-producer.ts';
import type { Instance } from './instance.ts';

/** An instance that has crashed blocks the next owner of its tasks for about this long. */
const transactionTimeoutMs = 10_000;
/** `isFull` limits the buffer between batches. This leaves room for one that expands a lot. */
const options = {
  lingerMs: 20,
  batchBytes: 131_072,
  bufferBytes: 1 << 29,
  requestTimeoutMs: 10_000,
};
const mostBytes = 8 << 20;

export class Output {
  readonly #producer: Producer | TransactionalProducer;
  readonly #instance: Instance;
  readonly #onSent: OnSent;
  #error: ClientError | null = null;
  #bytes = 0;

  constructor(client: KafkaClient, instance: Instance, onError: (error: ClientError) => void) {
    const { isExactlyOnce, commitIntervalMs } = instance.settings;
    const transactions = {
      transactionalId: instance.id,
      transactionTimeoutMs: transactionTimeoutMs + commitIntervalMs,
    };
    this.#instance = instance;
    this.#producer = isExactlyOnce
      ? client.transactionalProducer({ ...options, ...transactions })
      : client.producer(options);
    this.#onSent = (error) => {
      this.#error ??= error;
      if (error !== null) onError(error);
    };
  }

  /** Enough was sent since the last commit to commit now. */
  get isFull(): boolean {
    return this.#bytes > mostBytes;
  }

  /** Aborts what an earlier session or process of this instance has left open. */
  async start(): Promise<void> {
    if (this.#producer instanceof TransactionalProducer) await this.#producer.initTransactions();
  }

  send(record: ProducerRecord, onWritten?: (offset: Offset) => void): void {
    const producer = this.#begun();
    this.#bytes += 64 + (record.key?.length ?? 0) + (record.value?.length ?? 0);
    if (onWritten === undefined) producer.send(record, this.#onSent);
    else
      producer.send(record, (error, receipt) =>
        receipt ? onWritten(receipt.offset) : this.#onSent(error, null),
      );
  }

  /** `member` is the identity under which the records were read (KIP-447). */
  async commit(
    consumer: GroupConsumer,
    member: MemberIdentity,
    offsets: readonly OffsetToCommit[],
    logState: () => void,
  ): Promise<void> {
    const producer = this.#begun();
    if (producer instanceof TransactionalProducer) {
      logState();
      await producer.sendOffsets(offsets, {
        groupId: this.#instance.settings.applicationId,
        member,
      });
      await producer.commitTransaction();
    } else {
      // A window leaves the state only when its result is safe.
      await this.#flush();
      logState();
      await this.#flush();
      await consumer.commit(offsets);
    }
    this.#bytes = 0;
  }

  /** Sends no more records. Resolves when an open transaction is aborted, or cannot be. */
  async abandon(): Promise<void> {
    const producer = this.#producer;
    if (producer instanceof TransactionalProducer && producer.isOpen)
      await producer.abortTransaction().catch(() => {});
    producer.abort();
  }

  #begun(): Producer | TransactionalProducer {
    const producer = this.#producer;
    if (producer instanceof TransactionalProducer && producer.isReady) producer.beginTransaction();
    return producer;
  }

  async #flush(): Promise<void> {
    await new Promise<void>((resolve) => this.#producer.flush(resolve));
    if (this.#error !== null) throw this.#error;
  }
}

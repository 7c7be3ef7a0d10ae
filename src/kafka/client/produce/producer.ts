/**
 * The producer as applications see it. `send` never blocks: it hands the record over or says, in a
 * later event, why not (`buffer-full` is the sign to slow down; `bufferedBytes` tells beforehand).
 * Each record's callback runs exactly once. Defaults are Kafka's: acks=all, idempotent, five
 * requests in flight, linger 5 ms.
 */
import { assert } from '../../../base/assert.ts';
import type { Micros } from '../../../base/ids.ts';
import type { Timer } from '../../../host/timers.ts';
import { errorCode } from '../../protocol/errors.ts';
import { batchHeaderSize } from '../../records/batch.ts';
import { estimateRecordSize, type NewRecord } from '../../records/builder.ts';
import type { ClientParts } from '../client-parts.ts';
import { ClientError, type ClientErrorKind } from '../errors.ts';
import type { TopicInfo } from '../metadata/metadata-cache.ts';
import { Accumulator } from './accumulator.ts';
import { Partitioner } from './partitioner.ts';
import { ProducerIdentity, type ProducerIdentitySource } from './producer-identity.ts';
import {
  type OnSent,
  type ProducerOptions,
  type ProducerRecord,
  type ProducerSettings,
  type Receipt,
  resolveProducerSettings,
} from './producer-types.ts';
import { Sender } from './sender.ts';

/** A record whose topic is not known yet. */
interface Waiting {
  /** Rises as records begin to wait. */
  readonly order: number;
  readonly topic: string;
  readonly partition: number | undefined;
  readonly record: NewRecord;
  readonly sizeBytes: number;
  readonly deadlineUs: Micros;
  readonly onSent: OnSent;
}

interface Flush {
  /** The youngest batch that it covers, and the youngest record that waited for its topic. */
  upTo: number;
  readonly waitsUpTo: number;
  readonly done: () => void;
}

const noHeaders: NewRecord['headers'] = [];

export class Producer {
  readonly #client: ClientParts;
  readonly #settings: ProducerSettings;
  readonly #identity: ProducerIdentitySource | null;
  readonly #accumulator: Accumulator;
  readonly #partitioner: Partitioner;
  readonly #sender: Sender;
  readonly #unlisten: () => void;
  /** In their order. */
  #waiting: Waiting[] = [];
  #lastWaiting = 0;
  #waitingTimer: Timer | null = null;
  #flushes: Flush[] = [];
  readonly #whenClosed: (() => void)[] = [];
  #state: 'open' | 'closing' | 'closed' = 'open';

  /** Only a transactional producer passes `identity`; others request one from any broker. */
  constructor(
    client: ClientParts,
    options: ProducerOptions,
    identity: ProducerIdentitySource | null = null,
  ) {
    this.#client = client;
    this.#settings = resolveProducerSettings(options);
    const { settings, cache, updater, control } = client;
    const ownIdentity = () =>
      new ProducerIdentity(settings, control, () => this.#sender.identityChanged());
    this.#identity = identity ?? (this.#settings.idempotent ? ownIdentity() : null);
    this.#accumulator = new Accumulator(this.#settings, settings.rules, this.#identity);
    this.#partitioner = new Partitioner(this.#settings.partitioner, settings.random);
    this.#sender = new Sender({
      client: settings,
      settings: this.#settings,
      cache,
      updater,
      accumulator: this.#accumulator,
      identity: this.#identity,
      afterPass: () => this.#finishFlushes(),
    });
    this.#unlisten = updater.listen(() => this.#metadataChanged());
  }

  /** Bytes of pending records, at most `bufferBytes`. */
  get bufferedBytes(): number {
    return this.#accumulator.bufferedBytes;
  }

  send(record: ProducerRecord, onSent: OnSent): void {
    const { host } = this.#client.settings;
    const made: NewRecord = {
      timestamp: record.timestamp ?? host.clock.wallMs(),
      key: record.key ?? null,
      value: record.value,
      headers: record.headers ?? noHeaders,
    };
    const sizeBytes = estimateRecordSize(made);
    const error = this.#refusal(record, sizeBytes);
    if (error !== null) {
      this.#identity?.recordFailed(error);
      host.timers.after(0, () => onSent(error, null));
      return;
    }
    const topic = this.#client.cache.topic(record.topic);
    if (topic === undefined) this.#wait(record, made, sizeBytes, onSent);
    else this.#append(topic, record.partition, made, sizeBytes, onSent);
  }

  /** Like `send`, but returns a promise that rejects with a ClientError. */
  sendAsync(record: ProducerRecord): Promise<Receipt> {
    return new Promise((resolve, reject) => {
      this.send(record, (error, receipt) => {
        if (receipt !== null) resolve(receipt);
        else reject(error);
      });
    });
  }

  /**
   * Sends without linger; `done` runs, in a later event, when all records sent before are finished.
   */
  flush(done: () => void): void {
    if (this.#state === 'closed') {
      this.#client.settings.host.timers.after(0, done);
      return;
    }
    const { lastOrder: upTo } = this.#accumulator;
    this.#flushes.push({ upTo, waitsUpTo: this.#lastWaiting, done });
    this.#sender.flushUpTo = upTo;
    this.#sender.wakeAt(this.#nowUs());
  }

  /**
   * Stops accepting records, delivers buffered ones within the delivery timeout, then disconnects.
   */
  close(done: () => void = () => {}): void {
    if (this.#state === 'closed') {
      this.#client.settings.host.timers.after(0, done);
      return;
    }
    this.#whenClosed.push(done);
    if (this.#state === 'closing') return;
    this.#state = 'closing';
    this.flush(() => {
      this.#shut();
      for (const each of this.#whenClosed) each();
    });
  }

  /**
   * Stops immediately. Unsent records fail, and sent ones have an unknown outcome. Callbacks run
   * synchronously.
   */
  abort(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.giveUp('closed', 'the producer was closed');
    this.#shut();
  }

  /** Completes pending records as `abort` does, but the producer stays usable. */
  giveUp(kind: ClientErrorKind, reason: string): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const each of waiting) this.#refuse(each, new ClientError(kind, reason));
    this.#sender.abort(kind, reason);
    this.#finishFlushes();
  }

  /** Fails the batches that are in no request, of one topic or all. Callbacks run synchronously. */
  purge(topic?: string): void {
    this.#sender.abort(
      'aborted',
      'the record was purged',
      ({ inRequest, queue }) => inRequest || (topic !== undefined && queue.topic !== topic),
    );
    this.#finishFlushes();
  }

  /** Notifies the producer that its id, its epoch or the partitions it may write have changed. */
  identityChanged(): void {
    this.#sender.identityChanged();
  }

  #shut(): void {
    this.#state = 'closed';
    this.#unlisten();
    this.#waitingTimer?.cancel();
    this.#identity?.close();
    this.#sender.close();
  }

  #nowUs(): Micros {
    return this.#client.settings.host.clock.monotonicUs();
  }

  #refusal(record: ProducerRecord, sizeBytes: number): ClientError | null {
    const { maxRequestBytes, bufferBytes } = this.#settings;
    if (this.#state !== 'open') return new ClientError('closed', 'the producer is closed');
    if (this.#identity !== null && this.#identity.error !== null) return this.#identity.error;
    const { partition } = record;
    if (partition !== undefined && (!Number.isInteger(partition) || partition < 0)) {
      return new ClientError('invalid-argument', `${partition} is no partition`);
    }
    if (sizeBytes + batchHeaderSize > maxRequestBytes) {
      const text = `a record of about ${sizeBytes} bytes exceeds maxRequestBytes ${maxRequestBytes}`;
      return new ClientError('record-too-large', text, 'failed', errorCode.messageTooLarge);
    }
    if (!this.#accumulator.hasRoomFor(sizeBytes + batchHeaderSize)) {
      return new ClientError('buffer-full', `${bufferBytes} bytes wait to be sent`);
    }
    return null;
  }

  #append(
    topic: TopicInfo,
    partition: number | undefined,
    record: NewRecord,
    sizeBytes: number,
    onSent: OnSent,
  ): void {
    const nowUs = this.#nowUs();
    const chosen = partition ?? this.#choose(topic, record, sizeBytes);
    const { name } = topic;
    const batch = this.#accumulator.append(name, chosen, record, sizeBytes, nowUs, onSent);
    const due = batch.full || batch.queue.fresh.length > 1;
    if (due) this.#sender.wakeAt(nowUs);
    else if (batch.records.length === 1) this.#sender.wakeAt(nowUs + this.#settings.lingerUs);
  }

  #choose(topic: TopicInfo, record: NewRecord, sizeBytes: number): number {
    const { name, partitions } = topic;
    assert(partitions.length > 0, 'a known topic has partitions');
    return this.#partitioner.choose(
      name,
      record.key,
      partitions.length,
      (partition) => this.#accumulator.opensBatch(name, partition, sizeBytes),
      (partition) => (partitions[partition]?.leader ?? -1) >= 0,
    );
  }

  #wait(record: ProducerRecord, made: NewRecord, sizeBytes: number, onSent: OnSent): void {
    const deadlineUs = this.#nowUs() + this.#settings.maxBlockUs;
    const { topic, partition } = record;
    const order = ++this.#lastWaiting;
    this.#waiting.push({ order, topic, partition, record: made, sizeBytes, deadlineUs, onSent });
    this.#accumulator.reserve(sizeBytes);
    this.#watchWaiting();
    this.#client.updater.addTopic(topic);
    this.#client.updater.request();
  }

  #watchWaiting(): void {
    const first = this.#waiting[0];
    if (first === undefined || this.#waitingTimer !== null) return;
    const delayUs = Math.max(0, first.deadlineUs - this.#nowUs());
    this.#waitingTimer = this.#client.settings.host.timers.after(delayUs, () => {
      this.#waitingTimer = null;
      this.#placeWaiting();
      this.#sender.run();
    });
  }

  #metadataChanged(): void {
    if (this.#waiting.length > 0) this.#placeWaiting();
    this.#sender.run();
  }

  /** Moves records on whose topics have become known, and gives up those that waited too long. */
  #placeWaiting(): void {
    const { cache, updater } = this.#client;
    const nowUs = this.#nowUs();
    const stillWaiting: Waiting[] = [];
    const refused: (readonly [Waiting, ClientError])[] = [];
    for (const each of this.#waiting) {
      const topic = cache.topic(each.topic);
      if (topic !== undefined && topic.partitions.length > 0) {
        this.#place(each, topic);
        continue;
      }
      const error = this.#problemOf(each, nowUs);
      if (error === null) stillWaiting.push(each);
      else refused.push([each, error]);
    }
    this.#waiting = stillWaiting;
    // Last, for what their callbacks send stands behind what has waited.
    for (const [each, error] of refused) this.#refuse(each, error);
    if (this.#waiting.length > 0) updater.request();
    this.#watchWaiting();
  }

  #place({ onSent, order, partition, record, sizeBytes }: Waiting, topic: TopicInfo): void {
    this.#accumulator.reserve(-sizeBytes);
    this.#append(topic, partition, record, sizeBytes, onSent);
    const { lastOrder } = this.#accumulator;
    for (const flush of this.#flushes) {
      if (flush.waitsUpTo < order) continue;
      flush.upTo = lastOrder;
      this.#sender.flushUpTo = lastOrder;
    }
  }

  /** Why its topic will not become known, or not in time. */
  #problemOf({ deadlineUs, topic }: Waiting, nowUs: Micros): ClientError | null {
    const code = this.#client.cache.topicError(topic);
    if (code === errorCode.invalidTopicException) {
      return new ClientError('broker', `topic ${topic}`, 'failed', code);
    }
    if (deadlineUs > nowUs) return null;
    const ms = this.#settings.maxBlockUs / 1000;
    const text = `topic ${topic} did not become known within ${ms} ms`;
    return new ClientError('timeout', text, 'failed', code);
  }

  #refuse(waiting: Waiting, error: ClientError): void {
    this.#accumulator.reserve(-waiting.sizeBytes);
    this.#identity?.recordFailed(error);
    waiting.onSent(error, null);
  }

  #finishFlushes(): void {
    if (this.#flushes.length === 0) return;
    const oldest = this.#accumulator.oldest?.order ?? Number.POSITIVE_INFINITY;
    const firstWaiting = this.#waiting[0]?.order ?? Number.POSITIVE_INFINITY;
    const done: Flush[] = [];
    const left: Flush[] = [];
    for (const flush of this.#flushes) {
      const isDone = flush.upTo < oldest && flush.waitsUpTo < firstWaiting;
      (isDone ? done : left).push(flush);
    }
    this.#flushes = left;
    for (const flush of done) flush.done();
  }
}

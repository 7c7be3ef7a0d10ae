/**
 * The way of a record from `produce` to its delivery report: librdkafka's queue limits, the wait
 * for its topic's metadata, and the choice of its partition. A record counts against the limits
 * until the application has polled its report.
 */
import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { TopicInfo } from '../../kafka/client/metadata/metadata-cache.ts';
import type {
  OnSent,
  ProducerRecord,
  RecordHeader,
} from '../../kafka/client/produce/producer-types.ts';
import { WakeTimer } from '../../kafka/client/wake-timer.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { Site } from '../bridge.ts';
import type { Session } from '../connection/session.ts';
import { codeOf, codes } from '../errors.ts';
import { noOffset } from '../partitions.ts';
import { Partitioner } from './partitioners.ts';
import { TopicStates } from './topic-states.ts';

export interface Message {
  readonly topic: string;
  /** −1 until one is chosen. */
  partition: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
  readonly timestamp: number;
  readonly opaque: unknown;
  readonly site: Site;
}

export interface Delivery {
  readonly code: number;
  readonly offset: number;
  /** −1 if the record never reached a broker. */
  readonly timestamp: number;
}

export interface OutboxParts {
  readonly session: Session;
  readonly sender: {
    send(record: ProducerRecord, onSent: OnSent): void;
    flush(done: () => void): void;
    purge(topic?: string): void;
  };
  readonly timeoutUs: Micros;
  /** The code with which a record fails instead of being sent, or 0. */
  readonly rejection: (message: Message) => number;
  /** Called as soon as a record has failed. */
  readonly onFailed: (message: Message, code: number) => void;
  /** Called when the application polls. */
  readonly onReport: (message: Message, delivery: Delivery) => void;
}

/** What librdkafka allows for the framing of a record. */
const recordOverheadBytes = 36;
const missing: readonly number[] = [
  errorCode.unknownTopicOrPartition,
  errorCode.invalidTopicException,
];

export class Outbox {
  /** Handed to the sender and without an outcome, oldest first. */
  readonly sent = new Set<Message>();
  readonly #parts: OutboxParts;
  readonly #partitioner: Partitioner;
  readonly #wake: WakeTimer;
  readonly #topics: TopicStates;
  #unplaced: { readonly message: Message; readonly deadlineUs: Micros }[] = [];
  readonly #flushes = new Set<() => void>();
  #count = 0;
  #bytes = 0;
  /** During a purge, the code for its records. */
  #purgeCode = 0;
  /** An idempotent producer was denied its producer id. */
  #isFatal = false;
  #isClosed = false;

  constructor(parts: OutboxParts) {
    const { settings, bridge, parts: client } = parts.session;
    const { global, topic } = settings;
    const stickyMs = global.isGiven('sticky.partitioning.linger.ms')
      ? global.values['sticky.partitioning.linger.ms']
      : 2 * global.values['queue.buffering.max.ms'];
    this.#parts = parts;
    this.#partitioner = new Partitioner(
      topic.values.partitioner,
      msToMicros(stickyMs),
      bridge.host,
    );
    this.#topics = new TopicStates(parts.session);
    this.#wake = new WakeTimer(bridge.host, () => this.#placeWaiting());
    client.updater.listen(() => this.#placeWaiting());
  }

  get isFlushing(): boolean {
    return this.#flushes.size > 0;
  }

  /** Returns librdkafka's error code, or 0. */
  add(message: Message): number {
    if (this.#isFatal) return codes.fatal;
    const { session, timeoutUs } = this.#parts;
    const { values } = session.settings.global;
    const size = message.value?.length ?? 0;
    const rest = message.headers.reduce(
      (sum, { key, value }) => sum + key.length + (value?.length ?? 0) + 2,
      (message.key?.length ?? 0) + recordOverheadBytes,
    );
    if (size + rest > values['message.max.bytes']) return errorCode.messageTooLarge;
    const isFull =
      this.#count >= (values['queue.buffering.max.messages'] || Infinity) ||
      this.#bytes + size > values['queue.buffering.max.kbytes'] * 1024;
    if (isFull) return codes.queueFull;
    this.#topics.use(message.topic);
    const topic = this.#lookUp(message);
    if (typeof topic === 'number') {
      session.parts.updater.request();
      return missing.includes(topic) ? codes.unknownTopic : topic;
    }
    this.#count++;
    this.#bytes += size;
    const isNext = !this.#unplaced.some((one) => one.message.topic === message.topic);
    if (topic !== null && isNext) this.#send(message, topic);
    else this.#wait(message, this.#nowUs() + timeoutUs);
    return 0;
  }

  /** Serves reports until no record is left, and then calls `done`. Returns a way to stop. */
  flush(done: () => void): () => void {
    this.#flushes.add(done);
    this.#parts.sender.flush(() => {});
    this.serve();
    return () => this.#flushes.delete(done);
  }

  serve(): void {
    this.#parts.session.serveEvents();
    if (this.#count > 0) return;
    for (const done of [...this.#flushes]) if (this.#flushes.delete(done)) done();
  }

  /** Fails the records that are not in flight. */
  purge(): void {
    for (const { message } of this.#unplaced.splice(0)) this.#fail(message, codes.purgedInQueue);
    this.#purgeSender(codes.purgedInQueue);
  }

  /** Records that are left get no report. */
  close(): void {
    this.#isClosed = true;
    this.#wake.close();
    this.#topics.close();
  }

  #nowUs(): Micros {
    return this.#parts.session.bridge.host.clock.monotonicUs();
  }

  /** The topic, an error code, or null while the topic may still appear. */
  #lookUp({ topic: name, partition }: Message): TopicInfo | number | null {
    const topic = this.#parts.session.parts.cache.topic(name);
    const code = this.#topics.errorOf(name);
    if (code !== 0 || topic === undefined) return code || null;
    return partition < topic.partitions.length ? topic : codes.unknownPartition;
  }

  #wait(message: Message, deadlineUs: Micros): void {
    this.#unplaced.push({ message, deadlineUs });
    this.#wake.wakeAt(deadlineUs);
    this.#parts.session.parts.updater.request();
  }

  #purgeSender(code: number, topic?: string): void {
    this.#purgeCode = code;
    this.#parts.sender.purge(topic);
    this.#purgeCode = 0;
  }

  #placeWaiting(): void {
    // A topic that has gone loses its partitions, and they lose their queues.
    for (const topic of this.#topics.check())
      if (missing.includes(this.#topics.errorOf(topic)))
        this.#purgeSender(codes.unknownPartition, topic);
    for (const { message, deadlineUs } of this.#unplaced.splice(0)) {
      const topic = this.#lookUp(message);
      if (typeof topic === 'number') this.#fail(message, topic);
      else if (this.#nowUs() >= deadlineUs) this.#fail(message, codes.messageTimedOut);
      else if (topic === null) this.#wait(message, deadlineUs);
      else this.#send(message, topic);
    }
  }

  #send(message: Message, topic: TopicInfo): void {
    if (message.partition < 0) message.partition = this.#partitioner.choose(topic, message.key);
    const code = this.#parts.rejection(message);
    if (code !== 0) {
      this.#parts.session.bridge.host.timers.after(0, () => this.#fail(message, code));
      return;
    }
    this.sent.add(message);
    this.#parts.sender.send(message, (error, receipt) => {
      this.sent.delete(message);
      if (receipt === null) this.#fail(message, this.#codeOfSent(message, error));
      else {
        const offset = receipt.offset < 0 ? noOffset : receipt.offset;
        this.#report(message, { code: 0, offset, timestamp: receipt.timestamp });
      }
    });
    if (this.isFlushing) this.#parts.sender.flush(() => {});
  }

  #codeOfSent({ topic }: Message, error: unknown): number {
    const code = this.#purgeCode || codeOf(error, codes.messageTimedOut);
    if (code === errorCode.topicAuthorizationFailed) this.#topics.deny(topic);
    if (code !== errorCode.clusterAuthorizationFailed) return code;
    if (!this.#isFatal) this.#parts.session.reportError(code);
    this.#isFatal = true;
    return codes.purgedInQueue;
  }

  #fail(message: Message, code: number): void {
    if (!this.#isClosed) this.#parts.onFailed(message, code);
    this.#report(message, { code, offset: noOffset, timestamp: -1 });
  }

  #report(message: Message, delivery: Delivery): void {
    if (this.#isClosed) return;
    const { session, onReport } = this.#parts;
    const release = (): void => {
      this.#count--;
      this.#bytes -= message.value?.length ?? 0;
    };
    if (delivery.code === 0 && session.settings.global.values['delivery.report.only.error']) {
      release();
      session.onEvent();
      return;
    }
    session.enqueue(() => {
      release();
      onReport(message, delivery);
    });
  }
}

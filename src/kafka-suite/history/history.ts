/**
 * What the workload's clients did and saw. A send is recorded when it is invoked and completed as
 * ok, fail (certainly did not happen) or info (unknown); a poll when its records are handed over.
 * Values are unique numbers, given in order of invocation, so that `sends[value]` is the send of a
 * value.
 */
import { assert } from '../../base/assert.ts';
import { type Micros, type Offset, type Uuid, type WallMs, zeroUuid } from '../../base/ids.ts';
import { ProcessHistory } from '../../harness/run/process-history.ts';
import type { Receipt } from '../../kafka/client/produce/producer-types.ts';
import { Incarnations } from '../model/incarnations.ts';
import { GroupHistory } from './groups.ts';
import { type BrokerView, Operations } from './operations.ts';
import type { Outcome } from './outcome.ts';
import { type Transaction, Transactions } from './transactions.ts';

/** What a record of the workload has beside its key and the number that is its value. */
export interface Shape {
  /** −1: it has no value, and a header has the number. */
  readonly valueBytes: number;
  readonly headers: number;
}

/** A record was handed over otherwise than it was sent. */
export interface Changed {
  readonly poll: Omit<Poll, 'offsets' | 'values'>;
  readonly offset: Offset;
  readonly value: number;
  readonly part: 'key' | 'value' | 'headers';
}

export interface Send {
  readonly value: number;
  readonly producer: number;
  /** The producer's incarnation. Order is guaranteed only within one. */
  readonly incarnation: number;
  readonly topic: string;
  readonly key: string | null;
  readonly acks: 'all' | 0 | 1;
  readonly invokedUs: Micros;
  outcome: Outcome;
  completedUs: Micros;
  /** `orders-0`, or `orders-0#2` of the second topic of that name; null until acknowledged. */
  partition: string | null;
  /** −1 until acknowledged, and for acks=0. */
  offset: Offset;
  /**
   * The record's time, or an earlier one where it got its time on append; −1 until acknowledged.
   */
  timestamp: WallMs;
  /** Why it failed or is unknown; null otherwise. */
  error: string | null;
  /** The error's name, such as `NOT_ENOUGH_REPLICAS` or `timeout`. */
  cause: string | null;
  /** Its index in `transactions`, or null. */
  readonly transaction: number | null;
}

export interface Poll {
  readonly consumer: number;
  /** The group membership (`groups.stays`) that received these records, or null. */
  readonly stay: number | null;
  /** Increases at each seek or restart. Order is guaranteed only within one session. */
  readonly session: number;
  /** `final`: the last reading of everything from the beginning, after healing. */
  readonly phase: 'workload' | 'final';
  readonly partition: string;
  readonly atUs: Micros;
  /** Offsets and values of the records, in delivery order. */
  readonly offsets: readonly Offset[];
  readonly values: readonly number[];
}

/** A record that the workload did not write, as the final reader found it: text is UTF-8. */
export interface OwnRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: Offset;
  readonly timestamp: WallMs;
  readonly key: string | null;
  readonly value: string | null;
  /** The timestamp as virtual time. It is set in a trial with a `startDate`. */
  readonly atUs?: Micros;
}

/** The cause of a send that was acknowledged for a name that several topics have had. */
export const acknowledgedByName = 'acknowledged by name';

/** How far the final reader has to come: the partition's high watermark after healing. */
export interface FinalRead {
  readonly partition: string;
  readonly end: Offset;
}

export class History {
  readonly sends: Send[] = [];
  readonly polls: Poll[] = [];
  /** Indexed by value; undefined for a record from another client. */
  readonly shapes: (Shape | undefined)[] = [];
  readonly changed: Changed[] = [];
  readonly finalReads: FinalRead[] = [];
  readonly operations = new Operations();
  readonly groups = new GroupHistory();
  readonly transactions = new Transactions();
  readonly views: BrokerView[] = [];
  readonly processes = new ProcessHistory();
  /**
   * What services and the load wrote, in the order of each partition. Only committed records,
   * unless `workload.isolation` is `read_uncommitted`.
   */
  readonly records: OwnRecord[] = [];
  /** The trial's `startDate`, if it has one. */
  startMs?: WallMs;
  /** Whether clients outside the built-in workload may write. */
  othersWrite = false;
  acknowledged = 0;
  consumed = 0;
  #completed = 0;
  readonly incarnations: Incarnations;

  constructor(incarnations = new Incarnations()) {
    this.incarnations = incarnations;
  }

  /** `orders-0`: one string for all that happens to a partition. */
  nameOf(topic: string, index: number, topicId: Uuid): string {
    return this.incarnations.nameOf(topic, index, topicId);
  }

  invokeSend(
    from: Pick<Send, 'producer' | 'incarnation' | 'topic' | 'key' | 'acks' | 'invokedUs'>,
    transaction: Transaction | null = null,
  ): Send {
    const send: Send = {
      value: this.sends.length,
      producer: from.producer,
      incarnation: from.incarnation,
      topic: from.topic,
      key: from.key,
      acks: from.acks,
      invokedUs: from.invokedUs,
      outcome: 'pending',
      completedUs: -1,
      partition: null,
      offset: -1,
      timestamp: -1,
      error: null,
      cause: null,
      transaction: transaction?.id ?? null,
    };
    transaction?.values.push(send.value);
    this.sends.push(send);
    return send;
  }

  /** Records an acknowledgement. The partition is unknown if the topic was recreated. */
  received(send: Send, atUs: Micros, receipt: Receipt, timestamp: WallMs): void {
    const { offset, partition: index, topic, topicId } = receipt;
    const partition =
      topicId === zeroUuid
        ? this.incarnations.onlyOf(topic, index)
        : this.nameOf(topic, index, topicId);
    if (partition !== null) this.acknowledge(send, atUs, partition, offset, timestamp);
    else {
      const error = 'acknowledged by one of several topics of that name';
      this.failSend(send, atUs, 'info', { error, cause: acknowledgedByName });
    }
  }

  acknowledge(
    send: Send,
    atUs: Micros,
    partition: string,
    offset: Offset,
    timestamp: WallMs = -1,
  ): void {
    this.#complete(send, 'ok', atUs);
    send.partition = partition;
    send.offset = offset;
    send.timestamp = timestamp;
    this.acknowledged++;
  }

  /** `cause` is the error's name, the same for all of its kind. */
  failSend(
    send: Send,
    atUs: Micros,
    outcome: 'fail' | 'info',
    { error, cause }: { readonly error: string; readonly cause: string },
  ): void {
    this.#complete(send, outcome, atUs);
    send.error = error;
    send.cause = cause;
  }

  poll(poll: Poll): void {
    assert(poll.offsets.length === poll.values.length, 'a poll has a value for each offset');
    this.polls.push(poll);
    this.consumed += poll.offsets.length;
  }

  /** Whether this value is not from the built-in workload. */
  isOthers(value: number): boolean {
    return this.othersWrite && !(value >= 0 && value < this.sends.length);
  }

  /** Whether a service or the load wrote it. It may be a copy of a record of the workload. */
  isWrittenByOthers: (
    partition: string,
    record: { offset: Offset; value: Uint8Array | null },
  ) => boolean = () => false;

  /** If that record's value is large and is kept anyway, returns a function that reads it. */
  largeValueOf: (
    ...record: Parameters<History['isWrittenByOthers']>
  ) => (() => Uint8Array | null) | undefined = () => undefined;

  finalRead(read: FinalRead): void {
    this.finalReads.push(read);
  }

  /** Sends that wait for their outcome. */
  get pending(): number {
    return this.sends.length - this.#completed;
  }

  /** Marks a producer's pending sends as unknown after its process ends. */
  abandonPending(producer: number, atUs: Micros): void {
    for (const send of this.sends) {
      if (send.outcome !== 'pending' || send.producer !== producer) continue;
      const error = 'its producer died';
      this.failSend(send, atUs, 'info', { error, cause: error });
    }
  }

  #complete(send: Send, outcome: Outcome, atUs: Micros): void {
    assert(send.outcome === 'pending', 'a send completes once');
    this.#completed++;
    send.outcome = outcome;
    send.completedUs = atUs;
  }
}

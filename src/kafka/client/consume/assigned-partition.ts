/**
 * A consumer's state of one partition. `position` is the next offset the application gets,
 * `fetchOffset` the next to ask for; they differ only while fetched records wait. `generation`
 * rises when the position is set anew, so that answers to older requests are known and dropped.
 */
import type { LeaderEpoch, Micros, NodeId, Offset, Uuid } from '../../../base/ids.ts';
import { zeroUuid } from '../../../base/ids.ts';
import type { StoredRecord } from '../../records/reader.ts';
import type { PartitionReset } from './consumer-position.ts';
import type { DuePartitions } from './due-partitions.ts';
import type { RecordStream } from './record-stream.ts';

export interface Buffered {
  /** The topic's id when it was fetched. */
  readonly topicId: Uuid;
  readonly stream: RecordStream;
  /** Where the position stands when all of it is consumed. */
  readonly nextOffset: Offset;
  /** Decoded but not yet handed over, from `at` on. */
  records: StoredRecord[];
  at: number;
}

/**
 * `reset`: the position has to be looked up. `validate`: a new leader is asked whether its log
 * agrees with what was read. `stopped`: an error was reported; a seek revives it.
 */
export type Phase = 'reset' | 'validate' | 'reading' | 'stopped';

export class AssignedPartition {
  readonly topic: string;
  readonly index: number;
  phase: Phase = 'reset';
  /** What `reset` looks for. */
  reset: PartitionReset = { target: 'latest', reason: null };
  position: Offset = -1;
  fetchOffset: Offset = -1;
  /** Epoch of the last record below `fetchOffset`; −1 unknown. */
  positionEpoch: LeaderEpoch = -1;
  /** The same of `position`. */
  handedOutEpoch: LeaderEpoch = -1;
  /** The leader epoch under which the position is known to be in the leader's log. */
  validatedEpoch: LeaderEpoch = -1;
  topicId: Uuid;
  generation = 0;
  /** These two belong to `DuePartitions`. */
  place = 0;
  isDue = false;
  /**
   * The leader epoch by which that request was addressed: with a newer leader nobody waits for it.
   */
  busyEpoch: LeaderEpoch = -1;
  buffered: Buffered | null = null;
  /** Taken out of `buffered`: handed over as soon as the next fetch is on its way. */
  delivering: Buffered | null = null;
  highWatermark: Offset = -1;
  lastStableOffset: Offset = -1;
  /** A fetch session has left it out of a response, which then gives no bounds. */
  hadNoNews = false;
  logStartOffset: Offset = -1;
  /** The application wants nothing of it for now: nothing is fetched or handed over. */
  paused = false;
  /** Its group takes it away: nothing of it is fetched or handed over any more. */
  held = false;
  /** A replica that the leader named to read from, for a while; null: the leader itself. */
  near: { readonly node: NodeId; readonly untilUs: Micros } | null = null;
  /** How often a leader of an epoch before that of the position did not know of it. */
  doubts = 0;
  failures = 0;
  retryAtUs: Micros = 0;
  /** Under a newer leader epoch than this a retry need not wait. */
  failedEpoch: LeaderEpoch = -1;
  readonly #due: DuePartitions;
  #busy = false;

  /** `topicId`: of the topic that its position is meant for; zero where nobody knows yet. */
  constructor(due: DuePartitions, topic: string, index: number, topicId: Uuid = zeroUuid) {
    this.#due = due;
    this.topic = topic;
    this.index = index;
    this.topicId = topicId;
  }

  /** A request of this generation is out. */
  get busy(): boolean {
    return this.#busy;
  }

  set busy(busy: boolean) {
    this.#busy = busy;
    if (!busy) this.#due.add(this);
  }

  get rests(): boolean {
    return this.paused || this.held;
  }

  /** Reads on from this offset; what was fetched before is void. */
  moveTo(offset: Offset, epoch: LeaderEpoch): void {
    this.abandon();
    this.phase = 'reading';
    this.position = offset;
    this.fetchOffset = offset;
    this.positionEpoch = epoch;
    this.handedOutEpoch = epoch;
    this.doubts = 0;
    this.#drop();
    this.succeeded();
  }

  lookUp(reset: PartitionReset): void {
    this.abandon();
    this.phase = 'reset';
    this.reset = reset;
    this.positionEpoch = -1;
    this.#drop();
    this.succeeded();
  }

  stop(): void {
    this.abandon();
    this.phase = 'stopped';
    this.fetchOffset = this.position;
    this.#drop();
  }

  /** What was about to be handed over waits again, in place of the fetch that followed it. */
  keep(): void {
    if (this.delivering === null) return;
    this.abandon();
    this.buffered = this.delivering;
    this.delivering = null;
  }

  #drop(): void {
    this.buffered = null;
    this.delivering = null;
  }

  /** Whatever is out for this partition, its answer does not count. */
  abandon(): void {
    this.generation++;
    this.busy = false;
  }

  succeeded(): void {
    this.failures = 0;
    this.retryAtUs = 0;
  }

  /**
   * Its topic was deleted and made again, or a broker that has not heard of that tells of the old
   * one: epochs of the other one mean nothing (KAFKA-12257). True where there was another one.
   */
  meetTopic(id: Uuid): boolean {
    if (this.topicId === id) return false;
    const isOther = this.topicId !== zeroUuid;
    if (isOther) {
      this.positionEpoch = -1;
      this.handedOutEpoch = -1;
      this.validatedEpoch = -1;
      this.failedEpoch = -1;
    }
    this.topicId = id;
    return isOther;
  }
}

/**
 * The reader's side of a fetch session (KIP-227) with one broker: a request names only what has
 * changed since the last one, and who is not in an answer has no news. It begins with a request
 * that names all, and does so again after each failure. One request at a time.
 */
import type { LeaderEpoch, Offset, Uuid } from '../../base/ids.ts';
import { errorCode } from '../protocol/errors.ts';

export interface WantedPartition {
  readonly partition: number;
  readonly currentLeaderEpoch: LeaderEpoch;
  readonly fetchOffset: Offset;
  readonly lastFetchedEpoch?: LeaderEpoch;
  readonly logStartOffset?: Offset;
}

export interface WantedTopic<Partition extends WantedPartition> {
  /** Either of them, as the version of the request has it; the same for all. */
  readonly topic?: string | undefined;
  readonly topicId: Uuid;
  readonly partitions: readonly Partition[];
}

/** What the broker keeps of a partition. */
interface Told {
  currentLeaderEpoch: LeaderEpoch;
  fetchOffset: Offset;
  lastFetchedEpoch: LeaderEpoch | undefined;
  logStartOffset: Offset | undefined;
  /** The request that wanted it last. */
  wantedIn: number;
}

interface ToldTopic {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partitions: Map<number, Told>;
}

/** The fields of a request that have to do with its session. */
export interface SessionPart<Topic> {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly topics: readonly Topic[];
  readonly forgottenTopicsData: readonly {
    readonly topic: string;
    readonly topicId: Uuid;
    readonly partitions: readonly number[];
  }[];
}

const none = 0;
const initialEpoch = 0;
const mostEpoch = 0x7fff_ffff;
const nothing: readonly never[] = [];

export class FetchSession {
  /** 0 where the broker keeps none. */
  #id = none;
  /** Of the next request. */
  #epoch = initialEpoch;
  readonly #told = new Map<string, ToldTopic>();
  #requests = 0;
  #count = 0;
  #usesTopicIds = true;

  /** Whether the next request names only what has changed, so that its answer may be silent. */
  get goesOn(): boolean {
    return this.#epoch !== initialEpoch;
  }

  /** The next request, for all that is wanted. */
  next<Partition extends WantedPartition>(
    wanted: readonly WantedTopic<Partition>[],
    usesTopicIds = true,
  ): SessionPart<WantedTopic<Partition>> {
    if (usesTopicIds !== this.#usesTopicIds) this.failed();
    this.#usesTopicIds = usesTopicIds;
    this.#requests += 1;
    const isFull = this.#epoch === initialEpoch;
    if (isFull) this.#forgetAll();
    let changed: WantedTopic<Partition>[] | null = null;
    let count = 0;
    for (const topic of wanted) {
      count += topic.partitions.length;
      const news = this.#takeNews(topic);
      if (news === null) continue;
      const one = { topic: topic.topic, topicId: topic.topicId, partitions: news };
      if (changed === null) changed = [one];
      else changed.push(one);
    }
    return {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: isFull ? wanted : (changed ?? nothing),
      forgottenTopicsData: this.#count > count ? this.#forget() : nothing,
    };
  }

  /** True where the answer stands; false where all is to be asked for again, at once. */
  answered(code: number, sessionId: number): boolean {
    if (code === errorCode.none) {
      if (this.#epoch === initialEpoch) this.#id = sessionId;
      this.#epoch = this.#id === none ? initialEpoch : after(this.#epoch);
      return true;
    }
    if (code === errorCode.fetchSessionIdNotFound) this.#id = none;
    this.failed();
    return !sessionErrors.has(code);
  }

  /** Nobody knows whether the broker has got the last request. The next one ends what it keeps. */
  failed(): void {
    this.#epoch = initialEpoch;
  }

  /** Partitions that are new or have changed; null for none. They are told from now on. */
  #takeNews<Partition extends WantedPartition>(topic: WantedTopic<Partition>): Partition[] | null {
    const key = this.#usesTopicIds ? topic.topicId : (topic.topic ?? '');
    let told = this.#told.get(key);
    if (told === undefined) {
      told = { topic: topic.topic ?? '', topicId: topic.topicId, partitions: new Map() };
      this.#told.set(key, told);
    }
    let news: Partition[] | null = null;
    for (const one of topic.partitions) {
      const known = told.partitions.get(one.partition);
      if (known !== undefined) known.wantedIn = this.#requests;
      if (known !== undefined && isTold(known, one)) continue;
      const { currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset } = one;
      if (known === undefined) {
        this.#count += 1;
        const wantedIn = this.#requests;
        const now = { currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset, wantedIn };
        told.partitions.set(one.partition, now);
      } else {
        known.currentLeaderEpoch = currentLeaderEpoch;
        known.fetchOffset = fetchOffset;
        known.lastFetchedEpoch = lastFetchedEpoch;
        known.logStartOffset = logStartOffset;
      }
      if (news === null) news = [one];
      else news.push(one);
    }
    return news;
  }

  /** Who is not wanted any more. */
  #forget(): SessionPart<never>['forgottenTopicsData'] {
    const forgotten: { topic: string; topicId: Uuid; partitions: number[] }[] = [];
    for (const [key, { topic, topicId, partitions }] of this.#told) {
      const gone = [...partitions]
        .filter(([, { wantedIn }]) => wantedIn < this.#requests)
        .map(([index]) => index);
      for (const index of gone) partitions.delete(index);
      this.#count -= gone.length;
      if (partitions.size === 0) this.#told.delete(key);
      if (gone.length > 0) forgotten.push({ topic, topicId, partitions: gone });
    }
    return forgotten;
  }

  #forgetAll(): void {
    this.#told.clear();
    this.#count = 0;
  }
}

const sessionErrors: ReadonlySet<number> = new Set([
  errorCode.fetchSessionIdNotFound,
  errorCode.invalidFetchSessionEpoch,
  errorCode.fetchSessionTopicIdError,
]);

const after = (epoch: number): number => (epoch === mostEpoch ? 1 : epoch + 1);

const isTold = (known: Told, now: WantedPartition): boolean =>
  known.fetchOffset === now.fetchOffset &&
  known.currentLeaderEpoch === now.currentLeaderEpoch &&
  known.lastFetchedEpoch === now.lastFetchedEpoch &&
  known.logStartOffset === now.logStartOffset;

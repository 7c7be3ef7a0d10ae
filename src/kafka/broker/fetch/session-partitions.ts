/** The partitions of one fetch session: what is asked of each, and what was told of it last. */
import type { Offset, Uuid } from '../../../base/ids.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { FetchPartition, FetchResult, PartitionName } from '../../replication/contract.ts';

interface Cached {
  asked: FetchPartition;
  /** As last told. */
  highWatermark: Offset;
  logStartOffset: Offset;
}

export class SessionPartitions {
  readonly #usesTopicIds: boolean;
  /** By topic, then by index: a key made of both would be a new string at each fetch. */
  readonly #topics = new Map<string, Map<number, Cached>>();
  /** In the order in which they are read. */
  #inTurn: Cached[] = [];

  /** `told` is the answer that `asked` got, in the same order. */
  constructor(
    usesTopicIds: boolean,
    asked: readonly FetchPartition[],
    told: readonly FetchResult[],
  ) {
    this.#usesTopicIds = usesTopicIds;
    for (const [at, partition] of asked.entries()) {
      const cached = this.#ask(partition);
      cached.highWatermark = told[at]?.highWatermark ?? -1;
      cached.logStartOffset = told[at]?.logStartOffset ?? -1;
    }
  }

  get size(): number {
    return this.#inTurn.length;
  }

  hasTopic(topicId: Uuid): boolean {
    return this.#topics.has(topicId);
  }

  /** All that is to be read, in order. */
  asked(): FetchPartition[] {
    return this.#inTurn.map(askedOf);
  }

  update(changed: readonly FetchPartition[], forgotten: readonly PartitionName[]): void {
    for (const asked of changed) this.#ask(asked);
    if (forgotten.length > 0) this.#forget(forgotten);
  }

  /**
   * Of the results for `asked()` those that say what was not told before; it is told now. Who got
   * records goes to the end, so that all partitions have their turn when answers are full.
   */
  takeNews(results: readonly FetchResult[]): FetchResult[] {
    const inTurn = this.#inTurn;
    const news: FetchResult[] = [];
    const served: Cached[] = [];
    let kept = 0;
    for (let at = 0; at < results.length; at++) {
      const cached = inTurn[at]!;
      const result = results[at]!;
      if (isNews(cached, result)) news.push(result);
      // After an error all is told again.
      cached.highWatermark = result.errorCode === errorCode.none ? result.highWatermark : -1;
      cached.logStartOffset = result.logStartOffset;
      if (result.records.length > 0) served.push(cached);
      else inTurn[kept++] = cached;
    }
    for (const cached of served) inTurn[kept++] = cached;
    return news;
  }

  #ask(asked: FetchPartition): Cached {
    const topic = this.#topicOf(asked);
    const partitions = this.#topics.get(topic) ?? new Map<number, Cached>();
    const known = partitions.get(asked.index);
    if (known !== undefined) {
      // What it was told last it may have passed over: for another leader epoch, or a cut.
      if (!goesOnFrom(known.asked, asked)) known.highWatermark = -1;
      known.asked = asked;
      return known;
    }
    const cached = { asked, highWatermark: -1, logStartOffset: -1 };
    this.#topics.set(topic, partitions.set(asked.index, cached));
    this.#inTurn.push(cached);
    return cached;
  }

  #forget(names: readonly PartitionName[]): void {
    for (const name of names) {
      const partitions = this.#topics.get(this.#topicOf(name));
      partitions?.delete(name.index);
      if (partitions?.size === 0) this.#topics.delete(this.#topicOf(name));
    }
    this.#inTurn = this.#inTurn.filter(({ asked }) =>
      this.#topics.get(this.#topicOf(asked))?.has(asked.index),
    );
  }

  #topicOf({ topic, topicId }: PartitionName): string {
    return this.#usesTopicIds ? topicId : topic;
  }
}

const askedOf = ({ asked }: Cached): FetchPartition => asked;

const goesOnFrom = (before: FetchPartition, now: FetchPartition): boolean =>
  now.currentLeaderEpoch === before.currentLeaderEpoch && now.fetchOffset >= before.fetchOffset;

const isNews = (cached: Cached, result: FetchResult): boolean =>
  result.records.length > 0 ||
  result.highWatermark !== cached.highWatermark ||
  result.logStartOffset !== cached.logStartOffset ||
  result.preferredReadReplica >= 0 ||
  result.divergingEpoch !== null ||
  result.errorCode !== errorCode.none;

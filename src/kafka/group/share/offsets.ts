/**
 * Creates, resets and deletes a share group's state at the share coordinators, one operation at a
 * time. Each operation commits its intent to the group's log first, so that the next group
 * coordinator knows what may exist. A partition is assigned only after its state exists.
 */

import type { Offset, Uuid } from '../../../base/ids.ts';
import { gather } from '../../coordinator/gather.ts';
import type { Settle } from '../../coordinator/writes.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { initializeShareGroupStateApi } from '../../protocol/apis/83-initialize-share-group-state.ts';
import { deleteShareGroupStateApi } from '../../protocol/apis/86-delete-share-group-state.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { ShareKey, TopicIdPartition } from '../../share/keys.ts';
import type { Persister } from '../../share/state/persister.ts';
import { ascending } from '../consumer/partitions.ts';
import type { ShareTopic } from './assignor.ts';
import { subscribedNames } from './heartbeat.ts';
import type { ShareGroupRecord, ShareValue } from './records.ts';
import type { StoredShareGroup } from './stored.ts';
import { shareEpochRecord } from './stored.ts';

export interface ShareGroupLog {
  readonly id: string;
  readonly stored: StoredShareGroup;
  write(records: readonly ShareGroupRecord[], done: Settle): void;
}

export interface ShareStart extends TopicIdPartition {
  readonly topicName: string;
  /** −1 leaves it to `share.auto.offset.reset`. */
  readonly startOffset: Offset;
}

type NamedTopic = Pick<ShareTopic, 'topicId' | 'topicName'>;

export class ShareOffsets {
  readonly #group: ShareGroupLog;
  readonly #image: MetadataImage;
  readonly #persister: Persister;
  /** The first operation is running. */
  readonly #queue: (() => void)[] = [];

  constructor(group: ShareGroupLog, image: MetadataImage, persister: Persister) {
    this.#group = group;
    this.#image = image;
    this.#persister = persister;
  }

  get assignable(): ShareTopic[] {
    const { initializedTopics } = this.#group.stored.topics;
    return initializedTopics.filter(({ topicId }) => this.#image.topicsById.has(topicId));
  }

  /** Every topic that may have state. */
  get topics(): NamedTopic[] {
    return Object.values(this.#group.stored.topics).flat();
  }

  /**
   * Initializes subscribed partitions without state. After a failure, the next call tries again.
   */
  initializeMissing(): void {
    if (this.#queue.length > 0) return;
    const { tables, topics } = this.#group.stored;
    const starts = [...subscribedNames(tables.member)].flatMap((topicName) => {
      const topic = this.#image.topicsByName.get(topicName);
      if (topic === undefined) return [];
      const done = new Set(
        topics.initializedTopics.find((one) => one.topicId === topic.id)?.partitions,
      );
      // A partition that was added to a topic in use is read from its beginning.
      const startOffset = done.size > 0 ? 0 : -1;
      const missing = [...topic.partitions.keys()].filter((partition) => !done.has(partition));
      return missing.map((partition) => ({ topicId: topic.id, topicName, partition, startOffset }));
    });
    if (starts.length > 0)
      this.#enqueue(
        (end) => this.#initialize(starts, false, end),
        () => {},
      );
  }

  reset(starts: readonly ShareStart[], done: Settle): void {
    this.#whileEmpty((end) => this.#initialize(starts, true, end), done);
  }

  deleteTopics(topics: readonly NamedTopic[], done: Settle): void {
    this.#whileEmpty((end) => this.#delete(topics, end), done);
  }

  deleteGroup(done: Settle): void {
    const { stored } = this.#group;
    this.#whileEmpty(
      (end) =>
        this.#delete(this.topics, (code) => {
          if (code !== errorCode.none || stored.tables.member.size > 0)
            end(code || errorCode.nonEmptyGroup);
          else this.#group.write(stored.tombstones(), end);
        }),
      done,
    );
  }

  /** The share coordinators drop the state of a deleted topic on their own. */
  forgetDeleted(deleted: readonly { readonly id: Uuid }[]): void {
    const gone = this.topics.filter(({ topicId }) => deleted.some(({ id }) => id === topicId));
    if (gone.length > 0) this.#group.write([this.#record(gone, {})], () => {});
  }

  #initialize(starts: readonly ShareStart[], isReset: boolean, done: Settle): void {
    const { id: groupId, stored } = this.#group;
    // Each reset has its own epoch, so that a share coordinator can tell it from a duplicate.
    const stateEpoch = stored.epoch + (isReset && !stored.isGone ? 1 : 0);
    const topics = (): ShareTopic[] => withStarts(stored.topics.initializedTopics, starts);
    const had = stored.topics.initializedTopics;
    const initializedTopics = had.filter((one) =>
      starts.some(({ topicId }) => topicId === one.topicId),
    );
    const intent = this.#record(starts, {
      initializedTopics,
      initializingTopics: withStarts([], starts),
    });
    const initialize = ({ topicId, partition, startOffset }: ShareStart, end: Settle): void =>
      this.#persister.call(
        initializeShareGroupStateApi,
        { groupId, topicId, partition },
        { stateEpoch, startOffset },
        (result) =>
          // State with a higher epoch is as good as new state, unless it was to be reset.
          end(result === errorCode.fencedStateEpoch && !isReset ? errorCode.none : codeOf(result)),
      );
    const outcome = (): ShareGroupRecord => this.#record(starts, { initializedTopics: topics() });
    this.#perform([shareEpochRecord(stateEpoch), intent], starts, initialize, outcome, done);
  }

  #delete(topics: readonly NamedTopic[], done: Settle): void {
    const deletingTopics = [...new Map(topics.map((topic) => [topic.topicId, topic])).values()];
    const keys = deletingTopics.flatMap(({ topicId }) =>
      (this.#image.topicsById.get(topicId)?.partitions ?? []).map(({ index }) => ({
        groupId: this.#group.id,
        topicId,
        partition: index,
      })),
    );
    const remove = (key: ShareKey, end: Settle): void =>
      this.#persister.call(deleteShareGroupStateApi, key, {}, (result) => end(codeOf(result)));
    const intent = this.#record(topics, { deletingTopics });
    this.#perform([intent], keys, remove, () => this.#record(topics, {}), done);
  }

  #perform<Item>(
    intent: readonly ShareGroupRecord[],
    items: readonly Item[],
    call: (item: Item, done: Settle) => void,
    outcome: () => ShareGroupRecord,
    done: Settle,
  ): void {
    const finish = (codes: readonly number[]): void => {
      const failure = codes.find((code) => code !== errorCode.none);
      if (failure === undefined) this.#group.write([outcome()], done);
      else done(failure);
    };
    this.#group.write(intent, (code) =>
      code === errorCode.none ? gather(items, call, finish) : done(code),
    );
  }

  /** The record in which the entries of `topics` are replaced by `entries`. */
  #record(topics: readonly NamedTopic[], entries: Partial<ShareValue<'topics'>>): ShareGroupRecord {
    const replaced = new Set(topics.map(({ topicId }) => topicId));
    const merge = <T extends NamedTopic>(old: readonly T[], added: readonly T[] = []): T[] => [
      ...old.filter(({ topicId }) => !replaced.has(topicId)),
      ...added,
    ];
    const old = this.#group.stored.topics;
    const value = {
      initializingTopics: merge(old.initializingTopics, entries.initializingTopics),
      initializedTopics: merge(old.initializedTopics, entries.initializedTopics),
      deletingTopics: merge(old.deletingTopics, entries.deletingTopics),
    };
    return { kind: 'topics', memberId: '', value };
  }

  #whileEmpty(operation: (end: Settle) => void, done: Settle): void {
    const { member } = this.#group.stored.tables;
    this.#enqueue((end) => (member.size > 0 ? end(errorCode.nonEmptyGroup) : operation(end)), done);
  }

  #enqueue(operation: (end: Settle) => void, done: Settle): void {
    const start = (): void =>
      operation((code) => {
        this.#queue.shift();
        this.#queue[0]?.();
        done(code);
      });
    if (this.#queue.push(start) === 1) start();
  }
}

const codeOf = (result: object | number): number =>
  typeof result === 'number' ? result : errorCode.none;

/** The topics of `starts`, each with those partitions and its partitions in `known`. */
function withStarts(known: readonly ShareTopic[], starts: readonly ShareStart[]): ShareTopic[] {
  return [...Map.groupBy(starts, ({ topicId }) => topicId)].map(([topicId, added]) => {
    const all = new Set(known.find((one) => one.topicId === topicId)?.partitions);
    for (const { partition } of added) all.add(partition);
    return { topicId, topicName: added[0]!.topicName, partitions: ascending([...all]) };
  });
}

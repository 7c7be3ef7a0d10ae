/** Brings the stores of newly assigned tasks up to the end of their changelogs. */
import type { Offset } from '../../../base/ids.ts';
import type { KafkaClient } from '../../client/client.ts';
import type { Consumer } from '../../client/consume/consumer.ts';
import type { GroupConsumer } from '../../client/group/group-consumer.ts';
import type { StateStore } from './state-store.ts';
import type { Task } from './task.ts';

export class Restorer {
  readonly #client: KafkaClient;
  readonly #reader: Consumer;
  /** The end of each changelog that is being read. */
  readonly #ends = new Map<StateStore, Offset>();
  /** By task, whether it knows the ends of its changelogs. */
  readonly #tasks = new Map<Task, boolean>();

  constructor(client: KafkaClient, onFetched: () => void, onError: (error: Error) => void) {
    this.#client = client;
    this.#reader = client.consumer({
      isolation: 'read_committed',
      autoOffsetReset: 'none',
      maxWaitMs: 100,
      onFetched,
      onError,
    });
  }

  async add(task: Task, group: GroupConsumer): Promise<void> {
    this.#tasks.set(task, false);
    // This waits for a transaction of the previous owner that can still commit. The ends are high
    // watermarks, so the read then waits until everything below them is decided.
    await group.committed(task.inputs);
    const admin = this.#client.admin();
    const ends = await Promise.all(
      task.stores.map(({ topic, partition }) =>
        admin.listOffsets([{ topic, partition, at: 'latest' }]),
      ),
    );
    if (!this.#tasks.has(task)) return;
    for (const [at, store] of task.stores.entries()) {
      const end = ends[at]![0]!.offset;
      if (store.offset > end) store.wipe();
      if (store.offset < end) this.#ends.set(store, end);
    }
    this.#assign(task.stores);
    this.#tasks.set(task, true);
  }

  /** Applies what has been fetched. Returns each restored task once. */
  poll(): Task[] {
    if (this.#tasks.size === 0) return [];
    const records = this.#reader.poll(Number.MAX_SAFE_INTEGER);
    const before = this.#ends.size;
    for (const [store, end] of this.#ends) {
      const { topic, partition, offset } = store;
      const own = records.filter((one) => one.topic === topic && one.partition === partition);
      store.restore(own, this.#reader.position(topic, partition) ?? offset);
      if (store.offset >= end) this.#ends.delete(store);
    }
    if (this.#ends.size < before) this.#assign([]);
    return [...this.#tasks].flatMap(([task, knowsEnds]) =>
      knowsEnds && !task.stores.some((one) => this.#ends.has(one)) && this.#tasks.delete(task)
        ? [task]
        : [],
    );
  }

  clear(): void {
    this.#tasks.clear();
    this.#ends.clear();
    this.#assign([]);
  }

  #assign(added: readonly StateStore[]): void {
    this.#reader.assign(
      Array.from(this.#ends.keys(), (store) => {
        const { topic, partition, offset } = store;
        return {
          topic,
          partition,
          ...(added.includes(store) && { from: offset || ('earliest' as const) }),
        };
      }),
    );
  }
}

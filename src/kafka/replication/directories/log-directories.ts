/**
 * A broker's log directories, each meant to be a disk of its own: which one holds a replica, where
 * a new one goes, and which still work. The first also holds the metadata log: the process does not
 * outlive it. What a failed one holds stays there, and is served again by a process that finds it
 * in order (KIP-112, KIP-858).
 */
import type { Uuid } from '../../../base/ids.ts';
import { DiskError } from '../../../host/disk.ts';
import type { Partition } from '../partition.ts';
import type { FormerLogs, OpenedReplicas, ReplicaStore, StoredReplica } from './replica-store.ts';

/** Until the checkpoint of its new directory is written that of the former one is the newest. */
const withHighWatermarkOf =
  (elsewhere: OpenedReplicas['former']) =>
  (replica: StoredReplica): StoredReplica => {
    const { topic, index } = replica.identity;
    const former = elsewhere.find(
      ({ identity }) => identity.topic === topic && identity.index === index,
    );
    if (former === undefined) return replica;
    const highWatermark = Math.max(replica.highWatermark, former.highWatermark);
    return { ...replica, highWatermark };
  };

/** Nothing of one that cannot be read: to open it tells so. */
function namesIn(store: ReplicaStore): ReturnType<ReplicaStore['names']> {
  try {
    return store.names();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return new Map();
  }
}

export class LogDirectories {
  readonly #all: readonly ReplicaStore[];
  /** Those that this broker should have and that could not even be opened. */
  readonly #missing: readonly string[];

  constructor(all: readonly ReplicaStore[], missing: readonly string[]) {
    this.#all = all;
    this.#missing = missing;
  }

  get all(): readonly ReplicaStore[] {
    return this.#all;
  }

  /** Ids of those that work, and of those that failed in this process. */
  get ids(): { readonly working: Uuid[]; readonly failed: Uuid[] } {
    const of = (hasFailed: boolean): Uuid[] =>
      this.#all.filter((store) => store.hasFailed === hasFailed).map(({ id }) => id);
    return { working: of(false), failed: of(true) };
  }

  /** Replicas may lie where they cannot be seen now. */
  get hasOffline(): boolean {
    return this.offline.length > 0;
  }

  /** Their paths. */
  get offline(): string[] {
    const failed = this.#all.filter(({ hasFailed }) => hasFailed);
    return [...this.#missing, ...failed.map(({ path }) => path)];
  }

  /** Whether the process can go on without it. */
  isSpare(store: ReplicaStore): boolean {
    return store !== this.#all[0];
  }

  /** The one that holds a path of the node's disk. */
  holding(path: string): ReplicaStore {
    const [first, ...others] = this.#all as [ReplicaStore, ...ReplicaStore[]];
    return (
      others.find((store) => path === store.path || path.startsWith(`${store.path}/`)) ?? first
    );
  }

  ofId(id: Uuid): ReplicaStore | null {
    return this.#all.find((store) => store.id === id && !store.hasFailed) ?? null;
  }

  /** For a new replica: the one with the fewest. */
  leastUsed(partitions: Iterable<Partition>): ReplicaStore {
    const [first] = this.#all as [ReplicaStore];
    if (this.#all.length === 1) return first;
    const counts = new Map(this.#all.filter((one) => !one.hasFailed).map((one) => [one, 0]));
    for (const { store } of partitions) {
      const count = counts.get(store);
      if (count !== undefined) counts.set(store, count + 1);
    }
    let best = first;
    for (const [store, count] of counts) if (count < (counts.get(best) as number)) best = store;
    return best;
  }

  /** Throws a DiskError of the first; another that cannot be read counts as failed. */
  openAll(former: readonly FormerLogs[]): OpenedReplicas {
    const moved = this.#movedAway();
    const opened = this.#all.map((store, i): OpenedReplicas => {
      try {
        return store.openAll(former[i] as FormerLogs, moved.get(store));
      } catch (error) {
        if (!(error instanceof DiskError) || !this.isSpare(store)) throw error;
        store.hasFailed = true;
        return {
          replicas: [],
          incomplete: new Set(),
          untrusted: new Set(),
          unfinished: [],
          former: [],
        };
      }
    });
    if (opened.length === 1) return opened[0] as OpenedReplicas;
    const elsewhere = opened.flatMap(({ former }) => former);
    return {
      replicas: opened.flatMap(({ replicas }) => replicas.map(withHighWatermarkOf(elsewhere))),
      incomplete: new Set(opened.flatMap(({ incomplete }) => [...incomplete])),
      untrusted: new Set(opened.flatMap(({ untrusted }) => [...untrusted])),
      unfinished: opened.flatMap(({ unfinished }) => unfinished),
      former: elsewhere,
    };
  }

  /**
   * Of a replica that lies in two directories, as a move leaves it that was cut short, the later
   * copy counts; the names of the others. Where a directory was offline one of the same name may be
   * that of a former topic.
   */
  #movedAway(): Map<ReplicaStore, Set<string>> {
    const moved = new Map<ReplicaStore, Set<string>>();
    if (this.#all.length === 1) return moved;
    const latest = new Map<string, { store: ReplicaStore; moves: number }>();
    for (const store of this.#all) {
      moved.set(store, new Set());
      for (const [name, { id, moves }] of namesIn(store)) {
        const replica = `${id} ${name}`;
        const other = latest.get(replica);
        if (other === undefined || other.moves < moves) latest.set(replica, { store, moves });
        if (other !== undefined) moved.get(other.moves < moves ? other.store : store)?.add(name);
      }
    }
    return moved;
  }

  /** Durable when it resolves; rejects with a DiskError. */
  async writeHighWatermarks(partitions: Iterable<Partition>): Promise<void> {
    await this.#each(partitions, (store, some) => store.writeHighWatermarks(some));
  }

  /** The same. */
  async writeRecoveryPoints(partitions: Iterable<Partition>): Promise<void> {
    await this.#each(partitions, (store, some) => store.writeRecoveryPoints(some));
  }

  async #each(
    partitions: Iterable<Partition>,
    write: (store: ReplicaStore, some: Iterable<Partition>) => Promise<void>,
  ): Promise<void> {
    const [first, ...others] = this.#all as [ReplicaStore, ...ReplicaStore[]];
    if (others.length === 0) return write(first, partitions);
    const all = [...partitions];
    const working = this.#all.filter(({ hasFailed }) => !hasFailed);
    const writes = working.map((store) =>
      write(
        store,
        all.filter((partition) => partition.store === store),
      ),
    );
    await Promise.all(writes);
  }
}

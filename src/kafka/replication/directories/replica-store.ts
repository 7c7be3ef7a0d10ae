/**
 * The replicas in one of a broker's log directories: `<topic>-<index>/` with the log and a
 * `partition.metadata` that names the topic id, and the two checkpoints beside them. The id tells a
 * topic from an earlier one of the same name, and a replica from anything else that lies there.
 * Where the next replica has to stand and something is that may be ours, it is renamed; what is not
 * ours is left alone.
 */
import type { NodeId, Offset, Uuid } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { DiskError } from '../../../host/disk.ts';
import type { Host } from '../../../host/host.ts';
import type { NodeConfig, TopicSettings } from '../../config.ts';
import { pathIn } from '../../log/durable-file.ts';
import { Log } from '../../log/log.ts';
import type { LogRules } from '../../log/rules.ts';
import type { Observe } from '../../observation.ts';
import { KafkaError } from '../../protocol/errors.ts';
import type { PartitionIdentity } from '../contract.ts';
import {
  type CheckpointEntry,
  highWatermarkCheckpoint,
  OffsetCheckpoint,
  recoveryPointCheckpoint,
} from '../maintenance/checkpoints.ts';
import {
  doomedName,
  foreignNames,
  formatMetadata,
  kindOfDirectory,
  moveAside,
  namesIn,
  partitionMetadataName,
  type ReplicaMetadata,
  removeReplicaDirectory,
  unfinishedMetadataName,
} from './replica-directory.ts';

/** A log directory: a folder on the node's disk, '' for its root, and the id that it bears. */
export interface LogDirectory {
  readonly path: string;
  readonly id: Uuid;
}

export interface StoredReplica {
  /** Where it is. */
  readonly store: ReplicaStore;
  readonly identity: PartitionIdentity;
  readonly log: Log;
  readonly highWatermark: Offset;
  /** Resolves when directory and topic id will survive a power loss. */
  readonly directoryDurable: Promise<void>;
}

/** A replica on its way here from another directory: nobody is told of its log yet. */
export interface CopiedReplica {
  readonly stored: StoredReplica;
  /** From now on it stands for the replica, in place of `former`. */
  finish(former: Log): void;
}

/** In which directories and checkpoints something contradicts the mark of a clean shutdown. */
export interface Suspects {
  readonly changed: ReadonlySet<string>;
  /** Those of them whose records may be others than they were. */
  readonly altered: ReadonlySet<string>;
}

export const noSuspects: Suspects = { changed: new Set(), altered: new Set() };

/** What the last process left, as far as it is known. */
export interface FormerLogs {
  readonly cleanShutdown: boolean;
  readonly suspects: Suspects;
}

export interface OpenedReplicas {
  readonly replicas: StoredReplica[];
  /** Names of partitions that have less than was durable here, or nothing any more. */
  readonly incomplete: ReadonlySet<string>;
  /**
   * Names of those that no later fetch would make whole: records before the first, or others than
   * there were.
   */
  readonly untrusted: ReadonlySet<string>;
  /** Copies that were under way to a directory when the last process ended. */
  readonly unfinished: readonly PlacedReplica[];
  /** Replicas that have moved elsewhere, and with which high watermark they were known here. */
  readonly former: readonly (PlacedReplica & { readonly highWatermark: Offset })[];
}

const noNames: ReadonlySet<string> = new Set();

/** How the last process left a log, as far as it is known. */
interface FormerLog {
  readonly cleanShutdown: boolean;
  readonly isSuspect: boolean;
  readonly recoveryPoint: Offset;
}

const isUnreadable = (error: unknown): error is DiskError =>
  error instanceof DiskError && error.code === 'EIO';

export class ReplicaStore {
  readonly #host: Host;
  readonly #node: NodeId;
  readonly path: string;
  readonly id: Uuid;
  /** The disk has refused something there: nothing in it is used any more. */
  hasFailed = false;
  readonly #defaults: TopicSettings;
  readonly #producerIdExpirationMs: number;
  readonly #observe: Observe;
  readonly #logRules: LogRules;
  readonly #onFailure: (error: unknown) => void;
  readonly #removed = new WeakSet<Log>();
  readonly #highWatermarks: OffsetCheckpoint;
  readonly #recoveryPoints: OffsetCheckpoint;
  /**
   * The newest high watermark of each replica, by path. One that has moved away keeps it as long as
   * its copy lies here: until then the checkpoint of its new directory may lack it.
   */
  readonly #kept = new Map<string, CheckpointEntry>();

  /** `onFailure` is told of what the disk refuses while nobody waits for it. */
  constructor(
    { path, id }: LogDirectory,
    host: Host,
    config: NodeConfig,
    observe: Observe,
    logRules: LogRules,
    onFailure: (error: unknown) => void,
  ) {
    this.#host = host;
    this.#node = config.nodeId;
    this.path = path;
    this.id = id;
    this.#defaults = config.settings.topicDefaults;
    this.#producerIdExpirationMs = config.settings.producerIdExpirationMs;
    this.#observe = observe;
    this.#logRules = logRules;
    this.#onFailure = onFailure;
    this.#highWatermarks = new OffsetCheckpoint(
      host.disk,
      this.path,
      highWatermarkCheckpoint,
      host.points,
    );
    this.#recoveryPoints = new OffsetCheckpoint(
      host.disk,
      this.path,
      recoveryPointCheckpoint,
      host.points,
    );
  }

  /** The replicas that lie here, by name. Throws a DiskError. */
  names(): Map<string, Pick<ReplicaMetadata, 'id' | 'moves'>> {
    const { disk } = this.#host;
    const names = new Map<string, Pick<ReplicaMetadata, 'id' | 'moves'>>();
    for (const name of disk.list(this.path)) {
      const found = kindOfDirectory(disk, this.path, name);
      if (found.kind === 'replica') names.set(name, found);
    }
    return names;
  }

  /**
   * Opens every replica found, and recovers it where it was not closed; but those that have moved
   * elsewhere. Throws DiskError.
   */
  openAll(former: FormerLogs, moved: ReadonlySet<string> = noNames): OpenedReplicas {
    const { disk } = this.#host;
    const highWatermarks = this.#readCheckpoint(this.#highWatermarks, former);
    const recoveryPoints = this.#readCheckpoint(this.#recoveryPoints, former);
    const replicas: StoredReplica[] = [];
    const { changed, altered } = former.suspects;
    const incomplete = new Set<string>();
    const untrusted = new Set<string>();
    const unfinished: PlacedReplica[] = [];
    const elsewhere: OpenedReplicas['former'][number][] = [];
    for (const name of disk.list(this.path)) {
      const identity = this.#identify(name);
      if (identity === null) continue;
      const known = highWatermarks.get(name);
      if (known !== undefined) this.#kept.set(this.#path(identity), { ...identity, offset: known });
      if (moved.has(name)) {
        elsewhere.push({ identity, store: this, highWatermark: known ?? 0 });
        continue;
      }
      if (this.#isUnfinished(name)) {
        unfinished.push({ identity, store: this });
        continue;
      }
      const recoveryPoint = recoveryPoints.get(name) ?? 0;
      const log = this.#openIfReadable(identity, {
        cleanShutdown: former.cleanShutdown && !changed.has(name),
        isSuspect: changed.has(name),
        recoveryPoint,
      });
      if (log === null) {
        this.#kept.delete(this.#path(identity));
        incomplete.add(name);
        continue;
      }
      if (this.#isIncomplete(log, name, former, recoveryPoint, known ?? 0)) incomplete.add(name);
      if (altered.has(name) || log.lacksStart) untrusted.add(name);
      const directoryDurable = this.#makeDurable(log.directory);
      const highWatermark = known ?? log.logStartOffset;
      replicas.push({ store: this, identity, log, highWatermark, directoryDurable });
    }
    const found = new Set(replicas.map(({ identity: { topic, index } }) => `${topic}-${index}`));
    for (const name of changed) if (!found.has(name)) incomplete.add(name);
    for (const [name, offset] of recoveryPoints) {
      if (found.has(name) || moved.has(name) || offset === 0) continue;
      incomplete.add(name);
      this.#warn(`${pathIn(this.path, name)} is missing, though ${offset} offsets were there`);
    }
    return { replicas, incomplete, untrusted, unfinished, former: elsewhere };
  }

  /**
   * An empty replica, which counts in place of any that has moved less often. Throws a DiskError,
   * also where something that is not ours is in its place.
   */
  create(identity: PartitionIdentity, settings: TopicSettings, moves = 0): StoredReplica {
    this.#makeRoom(this.#path(identity));
    return this.#create(identity, settings, partitionMetadataName, moves, this.#observe);
  }

  /** Begins a copy of a replica that lies in `from`. Throws a DiskError. */
  createCopy(
    { topic, topicId, index }: PartitionIdentity,
    from: ReplicaStore,
    settings: TopicSettings,
  ): CopiedReplica {
    const identity = { topic, topicId, index };
    this.removeCopy(identity);
    const moves = (from.names().get(`${topic}-${index}`)?.moves ?? 0) + 1;
    let isServing = false;
    const observe: Observe = (seen) => {
      if (isServing) this.#observe(seen);
    };
    const stored = this.#create(identity, settings, unfinishedMetadataName, moves, observe);
    return {
      stored,
      finish(former) {
        isServing = true;
        stored.log.move.replace(former.move, unfinishedMetadataName, partitionMetadataName);
      },
    };
  }

  /** Removes a copy that does not stand for the replica. Throws a DiskError. */
  removeCopy(identity: PartitionIdentity): void {
    this.#kept.delete(this.#path(identity));
    if (this.#host.disk.exists(this.#path(identity))) this.#removeOurs(this.#path(identity));
  }

  #create(
    identity: PartitionIdentity,
    settings: TopicSettings,
    metadataName: string,
    moves: number,
    observe: Observe,
  ): StoredReplica {
    const { disk } = this.#host;
    const path = this.#path(identity);
    disk.makeDirectory(path);
    const file = disk.open(pathIn(path, metadataName), true);
    file.truncate(0);
    const { topicId: id, index } = identity;
    file.write(0, new TextEncoder().encode(formatMetadata({ id, index, moves })));
    file.close();
    const former = { cleanShutdown: true, isSuspect: false, recoveryPoint: 0 };
    const log = this.#open(identity, settings, former, observe);
    const directoryDurable = this.#makeDurable(path, metadataName);
    return { store: this, identity, log, highWatermark: 0, directoryDurable };
  }

  #isUnfinished(name: string): boolean {
    return kindOfDirectory(this.#host.disk, this.path, name).kind === 'unfinished';
  }

  /** Takes the replica out of sight in one step, then removes it. Throws DiskError. */
  remove(identity: PartitionIdentity, log: Log): void {
    const { disk } = this.#host;
    const path = this.#path(identity);
    const doomed = doomedName(path, identity.topicId);
    if (disk.exists(path)) disk.rename(path, doomed);
    log.delete();
    this.#removed.add(log);
    this.#kept.delete(path);
    this.#removeOurs(doomed);
  }

  /**
   * As Kafka does with a replica that metadata knows nothing of when a broker starts: the metadata
   * may be wrong and the replica the last one, so it is renamed and stays.
   */
  setAside(identity: PartitionIdentity, log: Log, reason: string): void {
    const path = this.#path(identity);
    const to = moveAside(this.#host.disk, path, identity.topicId);
    log.delete();
    this.#removed.add(log);
    this.#kept.delete(path);
    this.#warn(`${path} ${reason}: moved to ${to}; remove it there once it is of no use`);
  }

  /** Durable when it resolves; rejects with a DiskError. */
  async writeHighWatermarks(partitions: Iterable<Checkpointed>): Promise<void> {
    const entries = Array.from(
      partitions,
      ({ topicId, topic, index, log, lastingHighWatermark }) => {
        return { topicId, topic, index, log, offset: lastingHighWatermark };
      },
    );
    for (const entry of entries) this.#kept.set(entry.log.directory, entry);
    await this.#highWatermarks.write([...this.#kept.values()]);
    for (const { topicId, topic, index, log, offset: highWatermark } of entries) {
      // It says nothing of a replica that has taken this one's place meanwhile.
      if (this.#removed.has(log)) continue;
      const [node, partition] = [this.#node, `${topic}-${index}`];
      this.#observe({ kind: 'high-watermark-stored', node, topicId, partition, highWatermark });
    }
  }

  /**
   * Durable when it resolves. No recovery point above the high watermark is written: a log may be
   * cut and grow again above it, and recovery must then look at what grew.
   */
  writeRecoveryPoints(partitions: Iterable<Checkpointed>): Promise<void> {
    return this.#recoveryPoints.write(
      Array.from(partitions, ({ topicId, topic, index, highWatermark, log }) => ({
        topicId,
        topic,
        index,
        offset: Math.min(log.recoveryPoint, highWatermark),
      })),
    );
  }

  #path(identity: PartitionIdentity): string {
    return pathIn(this.path, `${identity.topic}-${identity.index}`);
  }

  /** The replica in a directory; null where there is none, or one that is of no use any more. */
  #identify(name: string): PartitionIdentity | null {
    const path = pathIn(this.path, name);
    const found = kindOfDirectory(this.#host.disk, this.path, name);
    switch (found.kind) {
      case 'replica':
      case 'unfinished':
        return { topicId: found.id, topic: found.topic, index: found.index };
      case 'doomed':
        this.#removeOurs(path);
        return null;
      case 'stray':
        this.#warn(`${path} was moved aside by an earlier start and is left alone`);
        return null;
      case 'nameless':
        this.#warn(`${path} is left alone: it has no ${partitionMetadataName} that fits`);
        return null;
      case 'other':
        return null;
    }
  }

  #isIncomplete(
    log: Log,
    name: string,
    former: FormerLogs,
    recoveryPoint: Offset,
    highWatermark: Offset,
  ): boolean {
    const end = log.logEndOffset;
    if (end < highWatermark) {
      this.#warn(`${log.directory} ends at offset ${end}, though ${highWatermark} were replicated`);
    }
    const isContradicted =
      former.cleanShutdown && (former.suspects.changed.has(name) || !log.wasIntact);
    return isContradicted || end < recoveryPoint || log.lacksStart;
  }

  /** Moves what may be ours out of the way of a new replica. Throws a DiskError where it cannot. */
  #makeRoom(path: string): void {
    const { disk } = this.#host;
    if (!disk.exists(path)) return;
    if (namesIn(disk, path)?.length === 0) return;
    if (foreignNames(disk, path).length > 0) {
      throw new DiskError('EIO', `${path} (move away what is there)`, 'put a replica into');
    }
    this.#warn(`${path} is in the way of a new replica: moved to ${moveAside(disk, path, null)}`);
  }

  #removeOurs(path: string): void {
    for (const name of removeReplicaDirectory(this.#host.disk, path)) {
      this.#warn(`${pathIn(path, name)} is not ours, and stays where its replica was removed`);
    }
  }

  #readCheckpoint(checkpoint: OffsetCheckpoint, former: FormerLogs): ReadonlyMap<string, Offset> {
    const isOutdated = (name: string, topicId: Uuid): boolean => {
      const found = kindOfDirectory(this.#host.disk, this.path, name);
      return 'id' in found && found.id !== topicId;
    };
    const isChanged = former.suspects.changed.has(checkpoint.name);
    const offsets = isChanged ? null : checkpoint.read(isOutdated);
    if (offsets !== null) return offsets;
    this.#warn(`${pathIn(this.path, checkpoint.name)} is damaged, and counts for nothing`);
    return new Map();
  }

  #warn(message: string): void {
    this.#host.log('warn', message);
  }

  /**
   * One that cannot be read, also when tried again, is put aside, which null says: a sector of one
   * replica does not keep the others from being served. Throws a DiskError.
   */
  #openIfReadable(identity: PartitionIdentity, former: FormerLog): Log | null {
    let again = former;
    try {
      return this.#open(identity, this.#defaults, former);
    } catch (error) {
      // What was believed is damaged: all is verified then, and cut where it is not sound.
      if (error instanceof KafkaError) again = { ...former, cleanShutdown: false, isSuspect: true };
      else if (!isUnreadable(error)) throw error;
    }
    try {
      return this.#open(identity, this.#defaults, again);
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      mark('replica-unreadable');
      const path = this.#path(identity);
      const to = moveAside(this.#host.disk, path, identity.topicId);
      this.#warn(`${path} cannot be read (${error.message}): moved to ${to}`);
      return null;
    }
  }

  #open(
    identity: PartitionIdentity,
    settings: TopicSettings,
    former: FormerLog,
    observe = this.#observe,
  ): Log {
    const { clock, disk } = this.#host;
    const { topic, topicId, index } = identity;
    return Log.open({
      disk,
      directory: this.#path(identity),
      settings,
      cleanShutdown: former.cleanShutdown,
      recoveryPoint: former.recoveryPoint,
      verifiesAll: former.isSuspect,
      keepsAll: former.isSuspect,
      report: (finding) => this.#warn(finding),
      onFailure: this.#onFailure,
      wallMs: () => clock.wallMs(),
      generate: (below) => this.#host.random.stream('segments').int(below),
      points: this.#host.points,
      replica: { node: this.#node, topicId, partition: `${topic}-${index}` },
      observe,
      producerIdExpirationMs: this.#producerIdExpirationMs,
      rules: this.#logRules,
    });
  }

  async #makeDurable(path: string, metadataName = partitionMetadataName): Promise<void> {
    const { disk } = this.#host;
    try {
      const file = disk.open(pathIn(path, metadataName));
      try {
        await file.sync();
      } finally {
        file.close();
      }
      await disk.syncDirectory(path);
      await disk.syncDirectory(this.path);
    } catch (error) {
      // Removed meanwhile: then nothing has to last.
      if (disk.exists(path)) throw error;
    }
  }
}

/** Where a replica, or a copy of it, lies. */
export interface PlacedReplica {
  readonly identity: PartitionIdentity;
  readonly store: ReplicaStore;
}

/** What the checkpoint files say about a partition. */
interface Checkpointed extends PartitionIdentity {
  readonly log: Log;
  readonly highWatermark: Offset;
  readonly lastingHighWatermark: Offset;
}

/**
 * Which replicas of a broker are on their way to another log directory, and what an administrator
 * is answered who wants that (AlterReplicaLogDirs). A move ends when all of the replica is durable
 * in its new directory and the checkpoints say so: only then is the copy of before removed.
 */
import type { Host } from '../../../host/host.ts';
import { logDirectoryName, type TopicSettings } from '../../config.ts';
import { errorCode, KafkaError } from '../../protocol/errors.ts';
import type { HostedPartitions } from '../hosted-partitions.ts';
import type { Partition } from '../partition.ts';
import { DirectoryMove, type DirectoryMoveOptions } from './directory-move.ts';
import type { LogDirectories } from './log-directories.ts';
import type { PlacedReplica, ReplicaStore } from './replica-store.ts';

export interface DirectoryMovesOptions {
  readonly host: Host;
  readonly hosted: HostedPartitions;
  readonly directories: LogDirectories;
  readonly throttle: DirectoryMoveOptions['throttle'];
  readonly settingsOf: (topic: string) => TopicSettings;
  readonly assign: (
    partition: Partition,
    ...to: Parameters<DirectoryMoveOptions['assign']>
  ) => void;
  /** Its records are not what they were. */
  readonly heal: (partition: Partition) => void;
  /** The controller is to take it for lost, and must hear of no other place meanwhile. */
  readonly isBeingHealed: (partition: Partition) => boolean;
  readonly onError: (error: unknown) => void;
}

export class DirectoryMoves {
  readonly #options: DirectoryMovesOptions;
  readonly #moves = new Map<Partition, DirectoryMove>();
  /** They have moved, and the copy of before is still there. */
  readonly #settling = new Set<Partition>();

  constructor(options: DirectoryMovesOptions) {
    this.#options = options;
  }

  of(partition: Partition): DirectoryMove | undefined {
    return this.#moves.get(partition);
  }

  /**
   * Has a replica, where there is one, go where a client names it. Answers a code; where the
   * directory does not work, the last move is not over, or the replica is being healed,
   * KAFKA_STORAGE_ERROR. Throws a DiskError.
   */
  ask(partition: Partition | undefined, directory: string): number {
    const { all, offline } = this.#options.directories;
    if (offline.some((path) => logDirectoryName(path) === directory)) {
      return errorCode.kafkaStorageError;
    }
    const target = all.find(({ path }) => logDirectoryName(path) === directory);
    if (target === undefined) return errorCode.logDirNotFound;
    if (partition === undefined) return errorCode.replicaNotAvailable;
    if (this.#settling.has(partition) || this.#options.isBeingHealed(partition))
      return errorCode.kafkaStorageError;
    this.#begin(partition, target);
    return errorCode.none;
  }

  /**
   * What the last process left: copies that were under way begin anew, and those that were to be
   * removed are.
   */
  resume(unfinished: readonly PlacedReplica[], former: readonly PlacedReplica[]): void {
    const { hosted, isBeingHealed } = this.#options;
    for (const { identity, store } of unfinished) {
      const partition = hosted.get(identity.topicId, identity.index);
      if (partition === undefined || isBeingHealed(partition)) store.removeCopy(identity);
      else this.#begin(partition, store);
    }
    for (const { identity, store } of former) {
      const partition = hosted.get(identity.topicId, identity.index);
      if (partition === undefined) store.removeCopy(identity);
      else this.#settle(partition, store);
    }
  }

  /** What was copied goes, unless its directory has failed. */
  cancel(partition: Partition): void {
    const move = this.#moves.get(partition);
    if (move === undefined) return;
    this.#moves.delete(partition);
    move.giveUp();
    if (!move.target.hasFailed) move.target.removeCopy(partition);
    // The controller may have heard of the other place already.
    this.#options.assign(partition, partition.store.id, () => {});
  }

  /** A directory has failed: nothing comes there any more. */
  cancelTo(store: ReplicaStore): void {
    for (const [partition, { target }] of this.#moves) if (target === store) this.cancel(partition);
  }

  /** The next process takes them up again. */
  stop(): void {
    for (const move of this.#moves.values()) move.giveUp();
    this.#moves.clear();
  }

  /** In place of a move that is under way; to where it is already: only ends that. */
  #begin(partition: Partition, target: ReplicaStore): void {
    if (this.#moves.get(partition)?.target === target) return;
    this.cancel(partition);
    const { store } = partition;
    if (store === target) return;
    const { assign, host, onError, settingsOf, throttle } = this.#options;
    const move = new DirectoryMove({
      host,
      partition,
      throttle,
      copy: target.createCopy(partition, store, settingsOf(partition.topic)),
      assign: (directory, onTaken) => assign(partition, directory, onTaken),
    });
    this.#moves.set(partition, move);
    move
      .run()
      .then((isDone) => {
        if (!isDone) return;
        this.#moves.delete(partition);
        this.#settle(partition, store);
      })
      .catch((error) => {
        if (!(error instanceof KafkaError)) throw error;
        this.#foundDamage(partition, error);
      })
      .catch(onError);
  }

  /** It cannot be copied: it stays where it is, unless others have what it has lost. */
  #foundDamage(partition: Partition, error: KafkaError): void {
    const { heal, host } = this.#options;
    host.log('error', `${partition.name} cannot move to another directory: ${error.message}`);
    this.cancel(partition);
    heal(partition);
  }

  #settle(partition: Partition, former: ReplicaStore): void {
    this.#settling.add(partition);
    this.#leave(partition, former)
      .catch(this.#options.onError)
      .finally(() => this.#settling.delete(partition));
  }

  async #leave(partition: Partition, former: ReplicaStore): Promise<void> {
    const { directories, host, hosted } = this.#options;
    await partition.log.flush();
    await directories.writeHighWatermarks(hosted.all);
    await directories.writeRecoveryPoints(hosted.all);
    // A topic made anew may have its replica there by now.
    const isTaken = hosted.ofName(partition.topic, partition.index)?.store === former;
    if (former.hasFailed || isTaken) return;
    former.removeCopy(partition);
    // Else a power loss, however much later, brings a replica back that has what it had then.
    await host.disk.syncDirectory(former.path);
  }
}

/**
 * Gives each replica of a broker the role that committed metadata says: makes it, has it lead or
 * follow, has it replaced, removes it. The first image decides what of the disk is still of use.
 */
import type { NodeId } from '../../base/ids.ts';
import { mark } from '../../base/mark.ts';
import { DiskError } from '../../host/disk.ts';
import type { TopicSettings } from '../config.ts';
import {
  canSpare,
  directoryOf,
  isReservedDirectory,
  lostDirectory,
} from '../metadata/directories.ts';
import type { MetadataDelta, MetadataImage } from '../metadata/image.ts';
import { topicSettings } from '../metadata/image.ts';
import { quorumTopic } from '../metadata/internal-topics.ts';
import type { PartitionState } from '../metadata/state.ts';
import type { DirectoryAssignments } from './directories/directory-assignments.ts';
import { DirectoryMoves } from './directories/directory-moves.ts';
import type { LogDirectories } from './directories/log-directories.ts';
import type { OpenedReplicas, ReplicaStore, StoredReplica } from './directories/replica-store.ts';
import { whyStray } from './directories/stray.ts';
import type { Fetchers } from './follower/fetchers.ts';
import type { HostedPartitions } from './hosted-partitions.ts';
import type { IsrProposals } from './leader/isr-proposals.ts';
import { Partition } from './partition.ts';
import type { PartitionEnvironment } from './partition-environment.ts';
import type { Throttle } from './throttle/throttle.ts';

export interface ReplicaRolesOptions {
  readonly environment: PartitionEnvironment;
  readonly hosted: HostedPartitions;
  readonly directories: LogDirectories;
  readonly assignments: DirectoryAssignments;
  readonly fetchers: Fetchers;
  readonly proposals: IsrProposals;
  /** Limits copying between log directories. */
  readonly moveThrottle: Throttle;
  /** False once the disk has ended all. */
  readonly isServing: () => boolean;
  /** Leaderships are being handed over: what is in no ISR any more need not be fed. */
  readonly isLeaving: () => boolean;
}

export class ReplicaRoles {
  readonly moves: DirectoryMoves;
  readonly #options: ReplicaRolesOptions;
  readonly #node: NodeId;
  readonly #onError: (error: unknown) => void;
  /** Replicas found to be replaced as soon as another one leads; see OpenedReplicas. */
  readonly #untrusted = new Set<Partition>();
  /** Damaged ones that the controller counts as lost, until another one leads. */
  readonly #damaged = new Set<Partition>();
  /** Those that it does not let go, by the partition epoch in which it said so. */
  readonly #refused = new WeakMap<Partition, number>();
  /** What came in place of those, and counts as lost until it has caught up. */
  readonly #healing = new Set<Partition>();
  /** What the last process left of its moves, until the first metadata says what is here. */
  #leftMoves: Pick<OpenedReplicas, 'unfinished' | 'former'> = { unfinished: [], former: [] };
  #image: MetadataImage | null = null;
  #hasRemoved = false;

  constructor(options: ReplicaRolesOptions) {
    const { assignments, directories, environment, hosted } = options;
    this.#options = options;
    this.#node = environment.config.nodeId;
    this.#onError = environment.onError;
    this.moves = new DirectoryMoves({
      host: environment.host,
      hosted,
      directories,
      throttle: options.moveThrottle,
      settingsOf: (topic) => this.#settingsOf(topic),
      assign: ({ index, topicId }, directory, onTaken) =>
        assignments.want(topicId, index, directory, (isTaken) => {
          if (isTaken) onTaken();
        }),
      heal: (partition) => this.heal(partition),
      isBeingHealed: (partition) => this.#isBeingHealed(partition),
      onError: environment.onError,
    });
  }

  /** What was found on disk. */
  load(opened: OpenedReplicas): void {
    this.#leftMoves = opened;
    for (const stored of opened.replicas) {
      const partition = this.#host(stored);
      if (opened.untrusted.has(partition.name)) this.#untrusted.add(partition);
    }
  }

  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    const isFirst = this.#image === null;
    this.#image = image;
    this.#change(() => (isFirst ? this.#adopt(image) : this.#apply(delta)));
  }

  /**
   * Records of this replica are not what they were. Where others have them it is given up: once the
   * controller counts it as lost, and another leads in a new epoch, it is fetched anew from that
   * one. False where it cannot be spared.
   */
  heal(partition: Partition): boolean {
    const { index, state, topicId } = partition;
    if (state === null || !canSpare(state, this.#node, this.#settingsOf(state.topic))) return false;
    if (this.#damaged.has(partition)) return true;
    // The controller knows better, until something changes.
    if (this.#refused.get(partition) === state.partitionEpoch) return false;
    mark('replica-damaged');
    if (directoryOf(state, this.#node) === lostDirectory) mark('damaged-while-lost');
    this.moves.cancel(partition);
    this.#damaged.add(partition);
    this.#options.assignments.want(topicId, index, lostDirectory, (isTaken) => {
      // It may have been let go meanwhile, with its directory.
      if (!isTaken && this.#damaged.delete(partition))
        this.#refused.set(partition, state.partitionEpoch);
    });
    return true;
  }

  /**
   * It has no role any more, and nobody reaches it. The controller is still told where it lies, if
   * it takes it to be elsewhere: where that fails it would else go on to count on this replica.
   */
  letGo(partition: Partition): void {
    const { fetchers, hosted, proposals } = this.#options;
    fetchers.unfollow(partition);
    proposals.forget(partition);
    this.moves.cancel(partition);
    for (const some of [this.#untrusted, this.#damaged, this.#healing]) some.delete(partition);
    hosted.delete(partition);
    partition.retire();
  }

  #isBeingHealed(partition: Partition): boolean {
    return this.#damaged.has(partition) || this.#healing.has(partition);
  }

  #change(assign: () => void): void {
    assign();
    this.#forgetRemoved();
    this.#options.fetchers.refresh();
  }

  #adopt(image: MetadataImage): void {
    const { hosted } = this.#options;
    for (const partition of [...hosted.all]) {
      const reason = whyStray(partition, image, this.#node);
      if (reason !== null) this.#attempt(() => this.#remove(partition, reason));
      else if (this.#mayHaveMoved(partition, image)) this.#leaveAlone(partition);
      else partition.updateSettings(this.#settingsOf(partition.topic));
    }
    // A stray with the topic id of another directory may have taken that one's place.
    for (const partition of hosted.all) hosted.add(partition);
    for (const topic of image.topicsById.values()) {
      for (const state of topic.partitions) this.#attempt(() => this.#assign(state, false));
    }
    this.#attempt(() => this.moves.resume(this.#leftMoves.unfinished, this.#leftMoves.former));
  }

  /** The controller has it in an offline directory: this may be the copy of before a move. */
  #mayHaveMoved({ index, topicId }: Partition, image: MetadataImage): boolean {
    const { directories } = this.#options;
    const state = image.partition(topicId, index);
    if (state === undefined || !directories.hasOffline) return false;
    const assigned = directoryOf(state, this.#node);
    return !isReservedDirectory(assigned) && directories.ofId(assigned) === null;
  }

  /** A process that has both directories knows which copy counts. */
  #leaveAlone(partition: Partition): void {
    this.letGo(partition);
    partition.log.close().catch(this.#onError);
    this.#options.hosted.setOffline(partition.topicId, partition.index);
  }

  #apply(delta: MetadataDelta): void {
    const { hosted } = this.#options;
    for (const topic of delta.deletedTopics) {
      for (const { index } of topic.partitions) {
        hosted.forgetOffline(topic.id, index);
        const partition = hosted.get(topic.id, index);
        if (partition !== undefined) this.#attempt(() => this.#remove(partition));
      }
    }
    const altered = [...delta.configs].flatMap((topic) => [...hosted.ofTopic(topic)]);
    for (const partition of altered) partition.updateSettings(this.#settingsOf(partition.topic));
    for (const state of delta.partitions) this.#attempt(() => this.#assign(state, true));
    for (const partition of altered) this.#attempt(() => this.#reconsider(partition));
    this.#answerDeletions(delta);
  }

  /** Deletions of records wait for replicas that live, and may do so no longer. */
  #answerDeletions({ brokers, partitions }: MetadataDelta): void {
    const { hosted } = this.#options;
    const concerned =
      brokers.size > 0
        ? hosted.all
        : [...partitions].flatMap(({ index, topicId }) => hosted.get(topicId, index) ?? []);
    for (const partition of concerned) {
      const { waiters } = partition;
      if (waiters.deletions.size > 0) waiters.onLowWatermark(partition.lowWatermark);
    }
  }

  /**
   * Its settings are new. How many must be in sync and who is, and who leads, count together: with
   * one of them older than the other a leader could commit what the next one lacks.
   */
  #reconsider(partition: Partition): void {
    const { index, state, topicId } = partition;
    if (this.#options.hosted.get(topicId, index) !== partition) return;
    const newest = this.#image?.partition(topicId, index);
    const isTold = newest?.partitionEpoch === state?.partitionEpoch;
    if (newest !== undefined && !isTold) this.#assign(newest, true);
    partition.advanceHighWatermark();
  }

  /** `isNew`: where it is not hosted here, it never was. */
  #assign(state: PartitionState, isNew: boolean): void {
    const { fetchers, hosted, isLeaving } = this.#options;
    // The quorum's directory. Controllers let no topic have this name; older ones did.
    if (state.topic === quorumTopic) return;
    const former = hosted.get(state.topicId, state.index);
    if (!state.replicas.includes(this.#node)) {
      if (former !== undefined) this.#unassign(former);
      hosted.forgetOffline(state.topicId, state.index);
      return;
    }
    if (hosted.isOffline(state.topicId, state.index)) return;
    const partition = this.#kept(former, state) ?? this.#create(state, isNew);
    if (partition === null) return;
    // No checksum covers a batch's epoch. A leader would refuse one that never was, for ever.
    const isOfNoEpoch = partition.log.latestEpoch > state.leaderEpoch;
    partition.onMetadata(state);
    if (isOfNoEpoch) this.heal(partition);
    this.#tellDirectory(partition, state);
    const isLeft = isLeaving() && !state.isr.includes(this.#node);
    const { follower } = partition;
    if (follower === null || isLeft) fetchers.unfollow(partition);
    else fetchers.follow(partition, follower.leader);
  }

  /** The replica that there is; null where there is none, or one that is to be replaced now. */
  #kept(partition: Partition | undefined, state: PartitionState): Partition | null {
    // Where it leads, there is nobody who has more.
    if (partition === undefined || state.leader < 0) return partition ?? null;
    const isOthers = state.leader !== this.#node;
    if (this.#untrusted.delete(partition) && isOthers) {
      this.#remove(partition, 'is not what it was, and is fetched anew from its leader');
      return null;
    }
    const isLost = directoryOf(state, this.#node) === lostDirectory;
    // Else a late fetch of this one could bring the empty one into the ISR.
    const isFenced = state.leaderEpoch > (partition.state?.leaderEpoch ?? -1);
    if (!this.#damaged.has(partition) || !isLost || !isOthers || !isFenced) return partition;
    this.#remove(partition);
    const fresh = this.#create(state, true);
    if (fresh === null) return null;
    mark('replica-healed');
    this.#healing.add(fresh);
    fresh.whenCaughtUp(() => {
      this.#healing.delete(fresh);
      this.#tellDirectory(fresh, state);
    });
    return fresh;
  }

  /** Null where it may lie in a directory that is offline. */
  #create(state: PartitionState, isNew: boolean): Partition | null {
    const { hosted } = this.#options;
    const { topic, topicId, index } = state;
    const former = hosted.ofName(topic, index);
    if (former !== undefined) {
      mark('recreated-beside-former');
      this.#remove(former);
    }
    const store = this.#storeFor(state, isNew);
    if (store === null) {
      mark('replica-offline-at-start');
      hosted.setOffline(topicId, index);
      return null;
    }
    const settings = this.#settingsOf(topic);
    // A directory that is offline may hold what was here before, and come back. Each move of that
    // has raised the partition epoch.
    const moves = this.#options.directories.hasOffline ? state.partitionEpoch : 0;
    try {
      return this.#host(store.create({ topic, topicId, index }, settings, moves), settings);
    } catch (error) {
      // Until the controller knows that it lies in a directory that has failed, it lets us lead.
      hosted.setOffline(topicId, index);
      if (directoryOf(state, this.#node) !== lostDirectory)
        this.#options.assignments.want(topicId, index, store.id);
      throw error;
    }
  }

  /** To the controller, where it does not know and need not believe anything else for now. */
  #tellDirectory(partition: Partition, state: PartitionState): void {
    const isOnItsWay = this.moves.of(partition) !== undefined || this.#isBeingHealed(partition);
    if (isOnItsWay || directoryOf(state, this.#node) === partition.store.id) return;
    this.#options.assignments.want(state.topicId, state.index, partition.store.id);
  }

  /** Null where the replica may lie in a directory that is offline; an empty one is none. */
  #storeFor(state: PartitionState, isNew: boolean): ReplicaStore | null {
    const { directories, hosted } = this.#options;
    const assigned = directories.ofId(directoryOf(state, this.#node));
    if (assigned !== null) return assigned;
    return directories.hasOffline && !isNew ? null : directories.leastUsed(hosted.all);
  }

  /** Others have it from now on; whoever waits here looks for them. */
  #unassign(partition: Partition): void {
    if (partition.leader !== null) mark('unassigned-while-leading');
    if (partition.follower !== null) mark('unassigned-while-following');
    this.#remove(partition);
  }

  #host(stored: StoredReplica, given?: TopicSettings): Partition {
    const { environment, hosted } = this.#options;
    const settings = given ?? environment.config.settings.topicDefaults;
    const partition = new Partition(environment, settings, stored);
    stored.directoryDurable.catch(this.#onError);
    hosted.add(partition);
    return partition;
  }

  /** For ever, or where a `straysBecause` is given only out of the way. */
  #remove(partition: Partition, straysBecause: string | null = null): void {
    if (partition.leader !== null) mark('removed-while-leading');
    if (straysBecause !== null) mark('replica-set-aside');
    this.letGo(partition);
    this.#options.assignments.forget(partition.topicId, partition.index);
    const { log, store } = partition;
    if (straysBecause === null) store.remove(partition, log);
    else store.setAside(partition, log, straysBecause);
    this.#hasRemoved = true;
  }

  /** Else a topic of a removed one's name could later start with that one's offsets. */
  #forgetRemoved(): void {
    if (!this.#hasRemoved) return;
    this.#hasRemoved = false;
    const { directories, hosted } = this.#options;
    directories.writeHighWatermarks(hosted.all).catch(this.#onError);
    directories.writeRecoveryPoints(hosted.all).catch(this.#onError);
  }

  #settingsOf(topic: string): TopicSettings {
    const { settings } = this.#options.environment.config;
    return topicSettings(this.#image as MetadataImage, topic, settings, this.#node);
  }

  /** Where the disk fails one partition, the others still hear what is new. */
  #attempt(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#onError(error);
      if (!this.#options.isServing()) throw error;
    }
  }
}

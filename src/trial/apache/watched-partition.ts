/**
 * One partition of a real cluster. A batch can be committed once every in-sync replica has stored
 * it, and the ISR is large enough. A leader also waits for a replica that it has proposed to add,
 * which no file shows. So the batch counts when all followers have fetched past it, or when a
 * response shows it. A response that shows more than can be committed is left to the checks.
 */

import { type NodeId, noNode, type Offset, type WallMs } from '../../base/ids.ts';
import type { Coordinated, Observe } from '../../kafka/observation.ts';
import type { ClusterModel } from '../../kafka-suite/model/cluster-model.ts';
import type { CommittedPartition } from '../../kafka-suite/model/cluster-view.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { LogFiles } from '../run/distribution.ts';
import type { CoordinatorLogs } from './coordinator-logs.ts';
import { LogTail, type Replica, type StoredBatch } from './log-tail.ts';

export interface PartitionParts {
  readonly files: LogFiles;
  /** The log directories of each node. */
  readonly directories: ReadonlyMap<NodeId, readonly string[]>;
  readonly model: Pick<ClusterModel, 'settings' | 'lives'>;
  readonly observe: Observe;
  wallMs(node: NodeId): WallMs;
  /** Whether the node has no logger, so that it does not print when it has loaded a log. */
  isSilent?(node: NodeId): boolean;
}

export class WatchedPartition {
  state: CommittedPartition;
  readonly tails = new Map<NodeId, LogTail>();
  readonly #parts: PartitionParts;
  readonly #coordinators: CoordinatorLogs;
  /** The latest leader, which stays while the partition has none. */
  #led: Coordinated | undefined;
  /** The leader before it, unless that has restarted. */
  #former: Coordinated | undefined;
  /** The latest leader that has loaded the log. It can finish a write after it is replaced. */
  #coordinator: Coordinated | undefined;
  /** The leader's high watermark, and how far that may have moved. */
  #end: Offset = 0;
  #possible: Offset = 0;
  /** The leader for which that high watermark was last reported. */
  #reportedFor: Coordinated | undefined;
  /** By follower, the offset of its last fetch from that leader. */
  readonly #fetched = new Map<NodeId, Offset>();
  /** By replica, how much of that leader's log it has had. The leader does not see a power loss. */
  readonly #stored = new Map<NodeId, Offset>();
  /** Reports the start of a leader that may never act, once it does. */
  #begin: (() => void) | null = null;
  /** By node, the newest leader epoch in which it has had a role. */
  readonly #epochs = new Map<NodeId, number>();
  readonly #leaders = new Map<number, NodeId>();

  constructor(state: CommittedPartition, parts: PartitionParts, coordinators: CoordinatorLogs) {
    this.state = state;
    this.#parts = parts;
    this.#coordinators = coordinators;
  }

  get isInternal(): boolean {
    return this.state.partition.startsWith('__');
  }

  mayCoordinate(node: NodeId): boolean {
    return node === this.state.leader || node === this.#coordinator?.node;
  }

  /**
   * The node has sent a message as a transaction coordinator, after its successor's load. So its
   * own writes that every in-sync replica has count as committed.
   */
  shownByDeposed(node: NodeId): void {
    const [former, from] = [this.#former, this.#end];
    if (former?.node !== node) return;
    const last = this.uncommittedOn(node).findLast((one) => one.leaderEpoch === former.leaderEpoch);
    if (last === undefined) return;
    this.shown(node, last.lastOffset + 1);
    for (const one of this.tails.get(node)!.batches)
      if (one.baseOffset >= from && one.lastOffset < this.#end)
        this.#coordinators.replicated(one, former);
  }

  committed(state: CommittedPartition): void {
    // What the previous leader has committed comes first.
    if (this.#led !== undefined) this.poll();
    this.state = state;
    this.#parts.observe(state);
    const { leader: node, leaderEpoch, partition } = state;
    if (node !== noNode && leaderEpoch !== this.#led?.leaderEpoch) {
      const [own, before] = [this.tails.get(node), this.tails.get(this.#led?.node ?? noNode)];
      // A former leader that has lost its end says nothing about that part.
      const kept =
        own && before && own.commonEnd(before) < before.end
          ? own.commonEnd(before)
          : (own?.end ?? 0);
      const end = own?.end ?? 0;
      this.#fetched.clear();
      this.#stored.clear();
      this.#former = this.#led;
      this.#led = { node, leaderEpoch, coordinator: partition };
      this.#leaders.set(leaderEpoch, node);
      this.#begin = () => {
        // An unregistered broker serves nobody, so the other replicas keep what it lacks.
        if (this.#parts.model.lives.isCurrent(node)) this.#end = Math.min(this.#end, end);
        this.#possible = Math.min(this.#possible, kept);
        this.#leads(node, leaderEpoch, end);
      };
      // A node that has lost power can be elected until its session expires.
      if (end >= this.#end) this.#begins();
    } else if (node !== noNode && this.#begin === null) {
      const { partitionEpoch, isr } = state;
      const isrs = { leaderEpoch, partitionEpoch, committedIsr: isr, maximalIsr: isr };
      this.#parts.observe({ kind: 'isr-changed', ...this.#replica(node), ...isrs });
    }
    this.#advance();
  }

  poll(): void {
    const { leader, replicas } = this.state;
    // The leader comes first, because its batches are matched with the requests that wrote them.
    for (const node of new Set([leader, ...replicas]))
      if (node !== noNode) this.#tailOf(node)?.poll();
    this.#advance();
  }

  pollOn(node: NodeId): void {
    this.#tailOf(node)?.poll();
    this.#advance();
  }

  restarted(node: NodeId): void {
    // Its last write may have been made without a report.
    this.pollOn(node);
    this.tails.get(node)?.reopen();
    this.#epochs.delete(node);
    if (this.#former?.node === node) this.#former = undefined;
    if (this.state.leader !== node) return;
    this.#stored.clear();
    const end = this.tails.get(node)?.end ?? 0;
    // A node that restarts within its session may lead again, in the same epoch.
    this.#begin ??= () => this.#leads(node, this.state.leaderEpoch, end);
    this.#coordinator = undefined;
  }

  /** What the node has appended, and is not known to be committed. */
  uncommittedOn(node: NodeId): readonly StoredBatch[] {
    return this.tails.get(node)?.batches.filter(({ baseOffset }) => baseOffset >= this.#end) ?? [];
  }

  /** The node has loaded the log. A leader that gets a new epoch need not load it again. */
  loaded(node: NodeId): void {
    const isLeader = this.state.leader === node;
    // A deposed leader can finish its load before it learns of the election.
    const by = isLeader ? this.#led : this.#former;
    if (by?.node !== node || (!isLeader && this.#coordinator === this.#led)) return;
    if (isLeader) this.#begins();
    this.#coordinator = by;
    this.#coordinators.loaded(by, this.#end, this.uncommittedOn(node));
  }

  #acts(node: NodeId): void {
    if (this.state.leader !== node) return;
    this.#begins();
    if (this.#parts.isSilent?.(node) && this.#coordinator !== this.#led) this.loaded(node);
  }

  #begins(): void {
    const begin = this.#begin;
    this.#begin = null;
    begin?.();
  }

  /** `leader` has received the fetch of a follower. */
  fetched(leader: NodeId, node: NodeId, leaderEpoch: number, offset: Offset): void {
    if (leaderEpoch > (this.#epochs.get(node) ?? -1)) {
      this.#epochs.set(node, leaderEpoch);
      this.#parts.observe({
        kind: 'follower-started',
        ...this.#replica(node),
        leaderEpoch,
        leader,
      });
    }
    if (leaderEpoch !== this.#led?.leaderEpoch) return;
    this.#fetched.set(node, offset);
    this.#stored.set(node, Math.min(offset, this.#stored.get(node) ?? 0));
    this.#advance();
  }

  /** The node has served a follower in this epoch, so it takes itself for its leader. */
  served(node: NodeId, leaderEpoch: number): void {
    if ((this.#leaders.get(leaderEpoch) ?? node) !== node) this.#leads(node, leaderEpoch);
  }

  /**
   * A response of the node shows that its batches which begin below `offset` are committed.
   * `isWrite`: it confirms a write, although it names no offset.
   */
  shown(node: NodeId, offset: Offset, isWrite = false): void {
    this.#acts(node);
    const [its, own] = [this.tails.get(node), this.tails.get(this.#led?.node ?? noNode)];
    if (offset <= this.#end || its === undefined || own === undefined) return;
    const last = its.batches.findLast(({ baseOffset }) => baseOffset < offset);
    const mayBeBehind = isWrite || offset < Infinity || this.state.leader !== node;
    this.#advance(Math.min((last?.lastOffset ?? -1) + 1, its.commonEnd(own)), mayBeBehind);
  }

  #leads(
    node: NodeId,
    leaderEpoch: number,
    epochStart: Offset = this.tails.get(node)?.end ?? 0,
  ): void {
    const start = { epochStart, highWatermark: this.#end, isr: this.state.isr };
    this.#epochs.set(node, leaderEpoch);
    this.#parts.observe({ kind: 'leader-started', ...this.#replica(node), leaderEpoch, ...start });
  }

  /** `mayBeBehind`: the node may have computed the offset that it has shown from an earlier ISR. */
  #advance(shown: Offset = 0, mayBeBehind = false): void {
    const { model, observe } = this.#parts;
    const { partition, isr, elr, replicas, leader } = this.state;
    const own = this.tails.get(this.#led?.node ?? noNode);
    if (own === undefined) return;
    const { node, leaderEpoch } = this.#led!;
    const least = Math.min(model.settings.minInsyncReplicas(topicOf(partition)), replicas.length);
    for (const [one, tail] of this.tails)
      this.#stored.set(one, Math.max(tail.commonEnd(own), this.#stored.get(one) ?? 0));
    const stored = isr.map((one) => this.#stored.get(one) ?? 0);
    if (leader === node && isr.length >= least)
      this.#possible = Math.max(this.#possible, Math.min(...stored));
    if (mayBeBehind) {
      const storedOn = (one: NodeId): Offset => this.#stored.get(one) ?? 0;
      const onEnough = replicas.map(storedOn).sort((a, b) => b - a)[least - 1]!;
      const safe = Math.min(shown, onEnough, ...[...isr, ...elr].map(storedOn));
      this.#possible = Math.max(this.#possible, safe);
    }
    const fetched = replicas.map((one) => (one === node ? own.end : (this.#fetched.get(one) ?? 0)));
    const highWatermark = Math.min(this.#possible, own.end, Math.max(shown, Math.min(...fetched)));
    const from = this.#end;
    // A new leader reaches its predecessor's high watermark when its followers have fetched.
    const hasCaughtUp =
      this.#reportedFor !== this.#led &&
      this.#begin === null &&
      isr.length >= least &&
      isr.every((one) => fetched[replicas.indexOf(one)]! >= from);
    if (highWatermark <= from && !(hasCaughtUp && from > 0 && leader === node)) return;
    this.#end = Math.max(from, highWatermark);
    this.#reportedFor = this.#led;
    observe({
      kind: 'high-watermark',
      ...this.#replica(node),
      role: 'leader',
      leaderEpoch,
      highWatermark: this.#end,
    });
    for (const one of this.isInternal ? own.batches : [])
      if (one.baseOffset >= from && one.lastOffset < highWatermark)
        this.#coordinators.replicated(one, this.#coordinator ?? this.#led!);
  }

  #replica(node: NodeId): Replica {
    return { node, partition: this.state.partition, topicId: this.state.topicId };
  }

  /**
   * Undefined until the node has made the replica's folder. An earlier topic may still have one.
   */
  #tailOf(node: NodeId): LogTail | undefined {
    if (this.tails.has(node)) return this.tails.get(node);
    const { files, directories, observe } = this.#parts;
    const { partition, topicId } = this.state;
    const folder = directories
      .get(node)!
      .map((one) => `${one}/${partition}`)
      .find((one) =>
        String.fromCharCode(...files.read(`${one}/partition.metadata`, 0)).includes(topicId),
      );
    if (folder === undefined) return undefined;
    const tail: LogTail = new LogTail(this.#replica(node), folder, files, (observation) => {
      const { leader, leaderEpoch } = this.state;
      // Until a node learns of its election, it copies batches of the previous epoch.
      if (
        observation.kind === 'batch-appended' &&
        node === leader &&
        observation.leaderEpoch === leaderEpoch
      )
        this.#acts(node);
      if (observation.kind === 'log-compacting') {
        // The cleaner stays below the node's high watermark, which no response may have shown yet.
        this.#advance(node === leader ? Infinity : 0);
        observe({ ...observation, to: Math.min(observation.to, this.#end) });
      } else if (observation.kind === 'log-compacted')
        observe({ ...observation, nowMs: this.#parts.wallMs(node) });
      else observe(observation);
    });
    this.tails.set(node, tail);
    tail.reopen();
    // Opening a log ends the role that the model knows.
    if (this.state.leader === node && this.#led?.node === node && this.#begin === null)
      this.#leads(node, this.#led.leaderEpoch);
    return tail;
  }
}

/**
 * The share sessions of a broker, and the share-partitions that they use. A session ends when its
 * member closes it or disconnects, and then releases the member's locks. A group's share-partitions
 * stay loaded while the group has a session here.
 */

import { getOrCreate } from '../../../base/collections.ts';
import { errorCode } from '../../protocol/errors.ts';
import { shareSessionEpoch } from '../../protocol/share-fields.ts';
import type { Session } from '../../rpc/session.ts';
import type { TopicIdPartition } from '../keys.ts';
import { partitionKey, stateInImage } from '../keys.ts';
import type { LeaderEnvironment } from './share-partition.ts';
import { SharePartition } from './share-partition.ts';

export interface SessionEntry extends TopicIdPartition {
  /** Whether the next response lists the partition even without records or an error. */
  mustReport: boolean;
}

export interface ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  readonly entries: Map<string, SessionEntry>;
  /** The epoch that the next request must have. */
  epoch: number;
  fetches: number;
  /** Stops watching the connection. */
  readonly detach: () => void;
}

interface GroupHere {
  readonly sessions: Map<string, ShareSession>;
  readonly partitions: Map<string, SharePartition>;
}

export class ShareSessions {
  readonly #environment: LeaderEnvironment;
  readonly #groups = new Map<string, GroupHere>();
  #count = 0;

  constructor(environment: LeaderEnvironment) {
    this.#environment = environment;
  }

  /** Replaces the member's previous session, and keeps its locks. */
  open(groupId: string, memberId: string, connection: Session): ShareSession | number {
    const listeners = connection.closeListeners;
    if (!listeners) return errorCode.shareSessionNotFound;
    const previous = this.#groups.get(groupId)?.sessions.get(memberId);
    if (previous !== undefined) previous.detach();
    else if (this.#count < this.#environment.settings.groupShareMaxShareSessions) this.#count++;
    else return errorCode.shareSessionLimitReached;
    const onClose = (): void => this.close(session);
    const session: ShareSession = {
      groupId,
      memberId,
      entries: new Map(),
      epoch: 1,
      fetches: 0,
      detach: () => listeners.delete(onClose),
    };
    listeners.add(onClose);
    const group = getOrCreate(this.#groups, groupId, () => ({
      sessions: new Map(),
      partitions: new Map(),
    }));
    group.sessions.set(memberId, session);
    return session;
  }

  /** Checks and advances the epoch of an existing session. */
  resume(groupId: string, memberId: string, epoch: number): ShareSession | number {
    if (epoch === shareSessionEpoch.open) return errorCode.invalidShareSessionEpoch;
    const session = this.#groups.get(groupId)?.sessions.get(memberId);
    if (session === undefined) return errorCode.shareSessionNotFound;
    if (epoch === shareSessionEpoch.close) return session;
    if (epoch !== session.epoch) return errorCode.invalidShareSessionEpoch;
    session.epoch = epoch === 0x7fffffff ? 1 : epoch + 1;
    return session;
  }

  isOpen(session: ShareSession): boolean {
    return this.#groups.get(session.groupId)?.sessions.get(session.memberId) === session;
  }

  close(session: ShareSession): void {
    if (!this.isOpen(session)) return;
    const { groupId, memberId } = session;
    const { sessions, partitions } = this.#groups.get(groupId)!;
    session.detach();
    sessions.delete(memberId);
    this.#count--;
    for (const key of session.entries.keys())
      partitions.get(key)?.release((lock) => lock.memberId === memberId);
    this.#unloadUnused(groupId);
  }

  /** Adds a partition to a session. */
  add(session: ShareSession, place: TopicIdPartition): void {
    if (session.entries.has(partitionKey(place))) return;
    session.entries.set(partitionKey(place), { ...place, mustReport: true });
    // The session of a crashed member can keep a share-partition loaded across a reset.
    this.loaded(session, place)?.checkState();
  }

  loaded({ groupId }: ShareSession, place: TopicIdPartition): SharePartition | undefined {
    const found = this.#groups.get(groupId)?.partitions.get(partitionKey(place));
    found?.checkLeadership();
    return found?.isClosed ? undefined : found;
  }

  /** The share-partition, which may still be loading; or an error code. */
  load(session: ShareSession, place: TopicIdPartition): SharePartition | number {
    const found = this.loaded(session, place);
    if (found !== undefined) return found;
    const { groupId } = session;
    const group = this.#groups.get(groupId);
    const state = stateInImage(this.#environment.image, place);
    if (group === undefined || state?.leader !== this.#environment.node)
      return errorCode.notLeaderOrFollower;
    const key = { groupId, topicId: place.topicId, partition: place.partition };
    const created = new SharePartition(this.#environment, key, state.leaderEpoch, () =>
      this.#unloadUnused(groupId),
    );
    group.partitions.set(partitionKey(place), created);
    return created;
  }

  onMetadata(): void {
    for (const [groupId, { partitions }] of this.#groups) {
      for (const [key, partition] of partitions) {
        partition.checkLeadership();
        if (partition.isClosed) partitions.delete(key);
      }
      this.#unloadUnused(groupId);
    }
  }

  #unloadUnused(groupId: string): void {
    const group = this.#groups.get(groupId);
    if (group === undefined || group.sessions.size > 0) return;
    for (const [key, partition] of group.partitions) {
      if (!partition.isIdle) continue;
      partition.close(errorCode.notLeaderOrFollower);
      group.partitions.delete(key);
    }
    if (group.partitions.size === 0) this.#groups.delete(groupId);
  }
}

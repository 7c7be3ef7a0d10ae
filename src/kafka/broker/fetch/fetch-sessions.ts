/**
 * Fetch sessions (KIP-227): what a reader asks for is kept between its fetches, so that a request
 * names only what has changed and an answer only what is new. Bounded twice: by
 * max.incremental.fetch.session.cache.slots, and by the partitions of all sessions together. When
 * it is full a new session takes the place of one not used for two minutes, else of one that is
 * worth less: a consumer's before a follower's, a smaller before a larger, and of those only who
 * has had two minutes, or whom a follower's takes. Who gets none is answered session id 0 and goes
 * on without. Pure: time and chance are handed in.
 */

import type { Micros, Uuid } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { FetchPartition, FetchResult, PartitionName } from '../../replication/contract.ts';
import { SessionPartitions } from './session-partitions.ts';

const finalEpoch = -1;
const initialEpoch = 0;
const noSession = 0;
const evictionUs: Micros = 120_000_000;
/** Some tens of megabytes. */
const mostPartitions = 250_000;

export interface FetchSessionsOptions {
  readonly slots: number;
  readonly nowUs: () => Micros;
  /** An integer in [0, bound). */
  readonly generate: (bound: number) => number;
  readonly mostPartitions?: number;
}

/** What a request says of its session, and what it names. */
export interface SessionRequest {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly isFollower: boolean;
  /** From version 13 on; within one session all or none of the requests do. */
  readonly usesTopicIds: boolean;
  /** Each partition once. */
  readonly partitions: readonly FetchPartition[];
  readonly forgotten: readonly PartitionName[];
}

/** One request's turn: what is to be read, then what is to be told of it. */
export interface SessionTurn {
  /** With an error nothing is read. */
  readonly errorCode: number;
  readonly partitions: readonly FetchPartition[];
  /** The names that topic ids had when they were first fetched. Absent without a session. */
  readonly topicNames?: Map<Uuid, string>;
  /** The results stand for `partitions`, in their order. Called once, now or later. */
  conclude(results: readonly FetchResult[]): SessionAnswer;
}

export interface SessionAnswer {
  readonly errorCode: number;
  readonly sessionId: number;
  readonly results: readonly FetchResult[];
}

interface Session {
  readonly id: number;
  readonly isPrivileged: boolean;
  readonly usesTopicIds: boolean;
  readonly createdUs: Micros;
  readonly partitions: SessionPartitions;
  readonly topicNames: Map<Uuid, string>;
  lastUsedUs: Micros;
  /** The how many-eth use of any session its last one was: of two at one time, one is older. */
  lastUse: number;
  epoch: number;
}

export class FetchSessions {
  readonly #options: FetchSessionsOptions;
  readonly #mostPartitions: number;
  readonly #sessions = new Map<number, Session>();
  #uses = 0;
  #partitions = 0;

  constructor(options: FetchSessionsOptions) {
    this.#options = options;
    this.#mostPartitions = options.mostPartitions ?? mostPartitions;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** Partitions of all sessions together. */
  get partitions(): number {
    return this.#partitions;
  }

  begin(request: SessionRequest): SessionTurn {
    const { sessionId, sessionEpoch } = request;
    const session = this.#sessions.get(sessionId);
    if (sessionEpoch === finalEpoch || sessionEpoch === initialEpoch) {
      if (session !== undefined) this.#remove(session);
      return sessionEpoch === finalEpoch
        ? sessionless(request.partitions)
        : this.#fullTurn(request);
    }
    if (session === undefined) {
      mark('fetch-session-unknown');
      return refused(errorCode.fetchSessionIdNotFound);
    }
    if (session.epoch !== sessionEpoch) {
      mark('fetch-session-epoch-refused');
      return refused(errorCode.invalidFetchSessionEpoch);
    }
    if (session.usesTopicIds !== request.usesTopicIds) {
      return refused(errorCode.fetchSessionTopicIdError);
    }
    return this.#incrementalTurn(session, request);
  }

  #fullTurn(request: SessionRequest): SessionTurn {
    const { partitions } = request;
    const topicNames = new Map<Uuid, string>();
    return {
      errorCode: errorCode.none,
      partitions,
      topicNames,
      conclude: (results) => {
        const sessionId = this.#create(request, results, topicNames);
        return { errorCode: errorCode.none, sessionId, results };
      },
    };
  }

  #incrementalTurn(session: Session, request: SessionRequest): SessionTurn {
    const before = session.partitions.size;
    session.partitions.update(request.partitions, request.forgotten);
    this.#partitions += session.partitions.size - before;
    for (const { topicId } of request.forgotten) {
      if (!session.partitions.hasTopic(topicId)) session.topicNames.delete(topicId);
    }
    if (session.partitions.size === 0) {
      this.#remove(session);
      return sessionless(request.partitions);
    }
    if (this.#partitions > this.#mostPartitions) {
      this.#remove(session);
      return refused(errorCode.fetchSessionIdNotFound);
    }
    session.lastUsedUs = this.#options.nowUs();
    session.lastUse = this.#uses++;
    session.epoch = nextEpoch(session.epoch);
    const { epoch } = session;
    return {
      errorCode: errorCode.none,
      partitions: session.partitions.asked(),
      topicNames: session.topicNames,
      conclude: (results) => {
        // Another request of this session came while this one waited: it was sent twice.
        if (session.epoch !== epoch) {
          mark('fetch-session-overtaken');
          const code = errorCode.invalidFetchSessionEpoch;
          return { errorCode: code, sessionId: session.id, results: [] };
        }
        const news = session.partitions.takeNews(results);
        return { errorCode: errorCode.none, sessionId: session.id, results: news };
      },
    };
  }

  /** Id of a new session in which all of this was told; 0 where there is no room. */
  #create(
    request: SessionRequest,
    results: readonly FetchResult[],
    topicNames: Map<Uuid, string>,
  ): number {
    const { isFollower, partitions, usesTopicIds } = request;
    if (!this.#makeRoom(isFollower, partitions.length)) return noSession;
    const cached = new SessionPartitions(usesTopicIds, partitions, results);
    const nowUs = this.#options.nowUs();
    const id = this.#newId();
    this.#partitions += cached.size;
    this.#sessions.set(id, {
      id,
      isPrivileged: isFollower,
      usesTopicIds,
      createdUs: nowUs,
      partitions: cached,
      topicNames,
      lastUsedUs: nowUs,
      lastUse: this.#uses++,
      epoch: nextEpoch(initialEpoch),
    });
    return id;
  }

  #makeRoom(isPrivileged: boolean, size: number): boolean {
    if (size + this.#partitions > this.#mostPartitions) return false;
    if (this.#sessions.size < this.#options.slots) return true;
    const victim = this.#victimFor(isPrivileged, size);
    if (victim === null) return false;
    mark('fetch-session-evicted');
    this.#remove(victim);
    return true;
  }

  #victimFor(isPrivileged: boolean, size: number): Session | null {
    let oldest: Session | null = null;
    let least: Session | null = null;
    for (const session of this.#sessions.values()) {
      if (oldest === null || session.lastUse < oldest.lastUse) oldest = session;
      const hadItsTime = session.lastUsedUs - session.createdUs > evictionUs;
      if (!hadItsTime && !(isPrivileged && !session.isPrivileged)) continue;
      if (least === null || goesBefore(session, least)) least = session;
    }
    if (oldest !== null && this.#options.nowUs() - oldest.lastUsedUs > evictionUs) return oldest;
    if (least === null) return null;
    return worth(isPrivileged, size) < worthOf(least) ? null : least;
  }

  #newId(): number {
    for (;;) {
      const id = 1 + this.#options.generate(0x7fff_fffe);
      if (!this.#sessions.has(id)) return id;
    }
  }

  #remove(session: Session): void {
    this.#sessions.delete(session.id);
    this.#partitions -= session.partitions.size;
  }
}

/** Of two sessions the one of less worth goes: a consumer's, then the smaller. */
const worth = (isPrivileged: boolean, size: number): number =>
  (isPrivileged ? 0x8000_0000 : 0) + size;
const worthOf = (session: Session): number => worth(session.isPrivileged, session.partitions.size);
const goesBefore = (one: Session, other: Session): boolean =>
  (worthOf(one) - worthOf(other) || one.lastUse - other.lastUse) < 0;

const nextEpoch = (epoch: number): number => (epoch === 0x7fff_ffff ? 1 : epoch + 1);

/** Most fetches have no session: they share the one function. */
const concludeWithout: SessionTurn['conclude'] = (results) => ({
  errorCode: errorCode.none,
  sessionId: noSession,
  results,
});

const sessionless = (partitions: readonly FetchPartition[]): SessionTurn => ({
  errorCode: errorCode.none,
  partitions,
  conclude: concludeWithout,
});

const refused = (code: number): SessionTurn => ({
  errorCode: code,
  partitions: [],
  conclude: () => ({ errorCode: code, sessionId: noSession, results: [] }),
});

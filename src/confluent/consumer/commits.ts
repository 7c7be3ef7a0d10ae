/**
 * Commits as librdkafka makes them: on request, on a timer that needs no poll, and for partitions
 * that are unassigned. Their outcomes reach `offset_commit_cb` at the next poll.
 */
import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { Timer } from '../../host/timers.ts';
import type { Committer, OnCommitted } from '../../kafka/client/group/committer.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import { offsetCommitApi } from '../../kafka/protocol/apis/08-offset-commit.ts';
import type { Site } from '../bridge.ts';
import type { Session } from '../connection/session.ts';
import { codeOf, codes } from '../errors.ts';
import { noOffset, partitionForEvent } from '../partitions.ts';
import type { Assigned, Assignment } from './assignment.ts';

export interface CommitsParts {
  readonly session: Session;
  readonly committer: Committer;
  readonly assignment: Assignment;
  readonly timeoutUs: Micros;
  /** Whether the application has an `offset_commit_cb`. */
  readonly isObserved: boolean;
  readonly isLost: () => boolean;
  readonly isFatal: () => boolean;
  /** False during a rebalance. */
  readonly isSteady: () => boolean;
}

export class Commits {
  readonly #parts: CommitsParts;
  /** Of the commits without an outcome. The committer sends the first. */
  readonly #sites: Site[] = [];
  #timer: Timer | null = null;

  constructor(parts: CommitsParts) {
    this.#parts = parts;
    parts.session.sites.set(offsetCommitApi.key, () => this.#sites[0] ?? null);
    const { values } = parts.session.settings.global;
    const intervalUs = msToMicros(values['auto.commit.interval.ms']);
    if (values['enable.auto.commit'] && intervalUs > 0) this.#repeat(intervalUs);
  }

  /** Without offsets, commits those that were stored since the last commit. */
  request(offsets: readonly OffsetToCommit[] | null, site: Site): void {
    const { assignment, isLost } = this.#parts;
    const all = offsets ?? assignment.all.map(uncommitted);
    if (offsets === null && isLost() && all.length > 0) this.#report(codes.assignmentLost, []);
    else if (this.#parts.isFatal()) this.#report(codes.fatal, all);
    else if (all.some(isValid)) this.#send(all, site, 'manual');
    else this.#report(codes.noOffset, all);
  }

  /** Call before the partitions are removed from the assignment. */
  unassigning(partitions: readonly Assigned[]): void {
    if (!this.#parts.session.settings.global.values['enable.auto.commit']) return;
    this.#automatic(partitions, (one) => one.stored ?? uncommitted(one));
  }

  close(): void {
    this.#timer?.cancel();
  }

  #repeat(intervalUs: Micros): void {
    const { session, assignment, committer, isSteady } = this.#parts;
    this.#timer = session.bridge.host.timers.after(intervalUs, () => {
      if (isSteady() && committer.isIdle) this.#automatic(assignment.all, uncommitted);
      this.#repeat(intervalUs);
    });
  }

  /** The line behind an automatic commit is the one that stored the offset. */
  #automatic(partitions: readonly Assigned[], offsetOf: (one: Assigned) => OffsetToCommit): void {
    const first = partitions.find((one) => isValid(offsetOf(one)));
    if (first === undefined || this.#parts.isLost() || this.#parts.isFatal()) return;
    this.#send(partitions.map(offsetOf), first.storedAt, 'automatic');
  }

  /** Only an automatic commit is repeated after a stale member epoch. */
  #send(offsets: readonly OffsetToCommit[], site: Site, kind: 'manual' | 'automatic'): void {
    const { committer, assignment, timeoutUs } = this.#parts;
    const valid = offsets.filter(isValid);
    this.#sites.push(site);
    const settled: OnCommitted = (error) => {
      this.#sites.shift();
      for (const one of error === null ? valid : []) {
        const assigned = assignment.get(one);
        if (assigned !== undefined) assigned.committed = one.offset;
      }
      this.#report(error === null ? 0 : codeOf(error, codes.waitsForCoordinator), offsets);
    };
    committer.commit(valid, timeoutUs, settled, kind === 'automatic');
  }

  #report(code: number, offsets: readonly OffsetToCommit[]): void {
    const { session, isObserved } = this.#parts;
    if (!isObserved) return;
    const listed = offsets.map(partitionForEvent);
    session.enqueue(() => session.dispatch('offset_commit_cb', code || undefined, listed));
  }
}

const isValid = ({ offset }: OffsetToCommit): boolean => offset >= 0;

const uncommitted = ({ topic, partition, stored, committed }: Assigned): OffsetToCommit =>
  stored !== null && stored.offset > committed ? stored : { topic, partition, offset: noOffset };

/** What a request to commit offsets says. */
import type { LeaderEpoch, Offset, Uuid } from '../../base/ids.ts';

/** As a commit says who sends it; −1 and empty from no member. */
export interface Committer {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** Generation, or member epoch (KIP-848). */
  readonly generation: number;
}

export interface PartitionCommit {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly offset: Offset;
  readonly leaderEpoch: LeaderEpoch;
  readonly metadata: string;
  /** If absent, the coordinator's clock gives it. */
  readonly commitTimestamp?: number;
}

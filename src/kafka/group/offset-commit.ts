/**
 * Commits of offsets. Who may commit is the membership's to say; a group without members takes
 * commits of anyone who claims no membership (a simple consumer, an administrator).
 */

import { mark } from '../../base/mark.ts';
import { wallMsAfter } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import { toldOfCommit } from '../coordinator/append-errors.ts';
import { pass } from '../points.ts';
import { errorCode } from '../protocol/errors.ts';
import type { Committer, PartitionCommit } from './committer.ts';
import type { CommittedOffset, GroupRecord } from './records.ts';
import type { OwnTransaction, Shard } from './shard.ts';

export interface CommitWork {
  readonly group: string;
  readonly by: Committer;
  /** How long the client wants the offsets kept; −1: as long as others. */
  readonly retentionMs: number;
  readonly partitions: readonly PartitionCommit[];
  /** The transaction with which these offsets take effect. */
  readonly transaction?: OwnTransaction;
}

/** `done` hears one code for all, once. */
export function commitOffsets(
  host: Host,
  shard: Shard,
  work: CommitWork,
  done: (code: number) => void,
): void {
  if (shard.problem === errorCode.coordinatorLoadInProgress) mark('commit-while-loading');
  const problem = shard.problem || commitProblem(shard, work);
  if (problem !== errorCode.none || work.partitions.length === 0) {
    done(problem);
    return;
  }
  const commitTimestamp = host.clock.wallMs();
  const expireTimestamp =
    work.retentionMs < 0 ? -1 : wallMsAfter(commitTimestamp, work.retentionMs);
  const records = work.partitions.map((part): GroupRecord => {
    const { topic, topicId, partition, offset, leaderEpoch, metadata } = part;
    const value: CommittedOffset = {
      offset,
      leaderEpoch,
      metadata,
      commitTimestamp: part.commitTimestamp ?? commitTimestamp,
      expireTimestamp,
      topicId,
    };
    return { kind: 'offset', group: work.group, topic, partition, value };
  });
  const { by } = work;
  shard.groups.get(work.group)?.members?.commitTaken(by);
  shard.write(
    records,
    (code) => pass(host, 'commit-acknowledged', () => done(toldOfCommit(code))),
    by,
    work.transaction,
  );
}

export function commitProblem(
  shard: Shard,
  { group: id, by, partitions, transaction }: CommitWork,
): number {
  const group = shard.groups.get(id);
  const isTransactional = transaction !== undefined;
  // Before KIP-447 a transaction's commit did not say who sends it.
  const saysNobody = by.memberId === '' && by.generation < 0 && by.groupInstanceId === null;
  if (isTransactional && saysNobody && group?.members?.type !== 'share') return errorCode.none;
  if (group?.members) return group.members.commitProblem(by, partitions, isTransactional);
  if (by.generation < 0) return errorCode.none;
  return group === undefined ? errorCode.groupIdNotFound : errorCode.unknownMemberId;
}

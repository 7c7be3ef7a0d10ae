/**
 * How a leader adds or removes one voter (KIP-853). The new set counts as soon as its record is
 * appended. Any majority of the old set overlaps any majority of the new one, provided that a
 * change begins only after the previous change and a record of the leader's epoch are committed.
 */
import type { Micros } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RaftCore } from '../core.ts';
import { type Leader, observerName, type Progress } from '../roles.ts';
import { resetCheckQuorum } from '../transitions.ts';
import { changedVoters, type VoterChange } from './voter-set.ts';

export interface Rejection {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export const notLeader: Rejection = {
  errorCode: errorCode.notLeaderOrFollower,
  errorMessage: null,
};

export const timedOut = (errorMessage: string): Rejection => ({
  errorCode: errorCode.requestTimedOut,
  errorMessage,
});

/** Why this replica cannot make the change now; null if it can. */
export function rejectionOf(core: RaftCore, change: VoterChange, nowUs: Micros): Rejection | null {
  const { role, voterIds } = core;
  if (role.name !== 'leader') return notLeader;
  if (role.highWatermark < 0) return timedOut('The leader has not committed its epoch yet.');
  if (core.log.voters.offset >= role.highWatermark) {
    mark('voter-change-overlaps');
    return timedOut('The previous voter change is not committed yet.');
  }
  const { id, directoryId } = change.key;
  const replica = `Node ${id} with directory id ${directoryId}`;
  const voters = `The voters are ${voterIds.join(', ')}.`;
  if (change.kind === 'remove') {
    const isVoter = core.isVoter(change.key);
    if (isVoter && voterIds.length > 1) return null;
    const problem = isVoter ? 'is the only voter' : 'is not a voter';
    return { errorCode: errorCode.voterNotFound, errorMessage: `${replica} ${problem}. ${voters}` };
  }
  if (voterIds.includes(id)) {
    const errorMessage = `Node ${id} is already a voter. ${voters}`;
    return { errorCode: errorCode.duplicateVoter, errorMessage };
  }
  const caughtUpUs = role.observers.get(observerName(change.key))?.lastCaughtUpUs ?? -1;
  if (caughtUpUs >= 0 && caughtUpUs > nowUs - core.timing.fetchTimeoutUs) return null;
  return timedOut(`${replica} is not an observer that has caught up with the leader.`);
}

/** Appends a change for which `rejectionOf` has no objection. */
export function changeVoters(
  core: RaftCore,
  leader: Leader,
  change: VoterChange,
  nowUs: Micros,
): void {
  const { log } = core;
  const { key } = change;
  log.appendVoters(core.epoch, changedVoters(log.voters, change, log.endOffset));
  if (change.kind === 'add') {
    mark('voter-added');
    const progress = leader.observers.get(observerName(key)) as Progress;
    leader.observers.delete(observerName(key));
    // An observer does not flush. A voter's fetch counts once it has seen that it is a voter.
    progress.countsFrom = log.endOffset;
    leader.voters.set(key.id, progress);
  } else {
    mark('voter-removed');
    const progress = leader.voters.get(key.id);
    leader.voters.delete(key.id);
    if (progress !== undefined) leader.observers.set(observerName(progress.key), progress);
  }
  resetCheckQuorum(core, leader, nowUs);
  leader.beginDeadlineUs = leader.voters.size === 0 ? Number.POSITIVE_INFINITY : nowUs;
  core.flush();
}

/** The excuses of this subject's checks. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const replicaLostWrites: Excuse = {
  name: 'replica-lost-writes',
  reason:
    'The replica had the records when it reported them, and then lost them with its power or ' +
    'its disk.',
  scope:
    'That replica, up to the offset that it had before the loss, until it has fetched them ' +
    'again.',
};

export const replicaReassigned: Excuse = {
  name: 'replica-reassigned',
  reason:
    'The replica had the records when it reported them, and was then removed by a ' +
    'reassignment.',
  scope: 'That replica, up to the offset that it had, for leaders of epochs before its removal.',
};

export const lossNotYetRegistered: Excuse = {
  name: 'loss-not-yet-registered',
  reason: 'The controller learns of an unclean shutdown only when the broker registers again.',
  scope: "A replica that lost writes, until its broker's current process has registered.",
};

export const recordsAlreadyDeleted: Excuse = {
  name: 'records-already-deleted',
  reason:
    "A follower that is behind the start of its leader's log discards its own log and starts " +
    'there.',
  scope: 'A truncation of records that another replica had already deleted.',
};

export const leaderLogChanged: Excuse = {
  name: 'leader-log-changed',
  reason:
    'The leader restarted, truncated or deleted its log after it sent the response that the ' +
    'follower applies.',
  scope: 'Appends and truncations of a follower in a leader epoch from before that change.',
};

export const leaderMovedOn: Excuse = {
  name: 'leader-moved-on',
  reason: 'The follower applies a late response of a leader that may have got those records since.',
  scope: "Truncations of a follower whose leader no longer leads in the follower's epoch.",
};

export const leaderBatchRemoved: Excuse = {
  name: 'leader-batch-removed',
  reason:
    'The leader has deleted or compacted that offset, so it no longer has the batch as ' +
    'written.',
  scope: 'That append or truncation of a follower.',
};

export const registrationUnseen: Excuse = {
  name: 'registration-unseen',
  reason:
    'The check has seen no registration of the broker, so it does not know whether it is ' +
    'fenced.',
  scope: 'That broker, in that change of an ISR or leader.',
};

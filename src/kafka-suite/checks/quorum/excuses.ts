/** The excuses of this subject's checks. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const electionUnreadable: Excuse = {
  name: 'election-unreadable',
  reason: "The check cannot read the election state from the voter's disk.",
  scope: 'That vote.',
};

export const snapshotMayBePending: Excuse = {
  name: 'snapshot-may-be-pending',
  reason:
    'The node applied its last record less than 3 s before the end, so it may still write a ' +
    'snapshot.',
  scope: "The size of that node's metadata log at the end of the trial.",
};

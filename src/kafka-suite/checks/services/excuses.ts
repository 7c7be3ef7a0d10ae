/** The excuses of the checks of services. A result counts their cases in `warnings`. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const exitDuringFault: Excuse = {
  name: 'exit-during-fault',
  reason: 'A service may exit with an error when a fault affects it or a broker.',
  scope: 'Processes that started at most 15 s, and exited at most 90 s, after the fault ended.',
};

export const killedDuringFault: Excuse = {
  name: 'killed-during-fault',
  reason: 'A process that gets SIGTERM may still wait for a request that a fault left unanswered.',
  scope: 'A SIGTERM during chaos, with another fault in its grace period or the 60 s before it.',
};

export const transactionInterrupted: Excuse = {
  name: 'transaction-interrupted',
  reason: 'A fault ended the process, or kept it from ending its transaction in time.',
  scope:
    'Transactions whose process was stopped, or that timed out with a fault since 15 s before they began.',
};

export const finishedReader: Excuse = {
  name: 'finished-reader',
  reason: 'A consumer read a topic once to its end, as for loading state, and its process went on.',
  scope:
    'A consumer of a single process that stopped within 30 s of catching up, and left its group.',
};

export const inputAfterCutoff: Excuse = {
  name: 'input-after-cutoff',
  reason: 'The input was written while the services were stopping.',
  scope: "A flow's inputs that were written after the last round of catching up began.",
};

export const spoiledInput: Excuse = {
  name: 'spoiled-input',
  reason: 'A service may skip, forward or dead-letter a record that `bad-record` has spoiled.',
  scope: 'The outputs of that record and of its unchanged copies. It excuses no exit or duplicate.',
};

export const groupReplaced: Excuse = {
  name: 'group-replaced',
  reason: 'A service that uses a new group id in each process abandons its earlier groups.',
  scope:
    'A group without a running member, whose last machine later started a new group on all its topics.',
};

export const offsetSetByTool: Excuse = {
  name: 'offset-set-by-tool',
  reason:
    'A service that never fetches a partition is an admin tool there, and may set any offset.',
  scope: 'Commits of that service for partitions that none of its processes fetched.',
};

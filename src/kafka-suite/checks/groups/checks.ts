/** The checks of this subject, each with the properties that it reports. */

import { checker, groupInvariant, invariant } from '../definition.ts';
import { assignmentsWatch } from './assignments-watch.ts';
import { checkCloses } from './closes.ts';
import { checkCommits } from './commits.ts';
import { checkDeletions } from './deletions.ts';
import { checkGivenUp } from './given-up.ts';
import { checkLoneCommits } from './lone-commits.ts';
import { offsetsWatch } from './offsets-watch.ts';
import { checkOwnership } from './ownership.ts';
import { checkProcessing } from './processing.ts';
import * as p from './properties.ts';
import { recordsWatch } from './records-watch.ts';
import { groupStatements } from './responses.ts';

export const records = groupInvariant(
  'groups/records-watch',
  [p.answersWhatIsKept, p.loadedAsWritten],
  (c) => recordsWatch(c.logs, c.report),
);
export const offsets = groupInvariant(
  'groups/offsets-watch',
  [p.committedOffsetDurable, p.noStaleCommit, p.offsetExpiresDue],
  (c) => offsetsWatch(c.report),
);
export const assignments = groupInvariant(
  'groups/assignments-watch',
  [p.balanced, p.exclusiveOwnership, p.legalAssignment, p.memberEpochMonotonic, p.sticky],
  (c) => assignmentsWatch(c.report),
);
export const responses = invariant(
  'groups/responses',
  [p.answersWhatIsKept, p.assignedAsJoined, p.claimsWhatItGot, p.fencesTheStale],
  (c) => groupStatements(c.report),
);
export const closes = checker('groups/closes', [p.closeReturns], checkCloses);
export const commits = checker(
  'groups/commits',
  [p.committedOffsetDurable, p.noCommitPastRead, p.noReprocessingPastCommit],
  checkCommits,
);
export const loneCommits = checker(
  'groups/lone-commits',
  [p.committedOffsetDurable],
  checkLoneCommits,
);
export const givenUp = checker('groups/given-up', [p.givesUpCommitted], checkGivenUp);
export const deletions = checker('groups/deletions', [p.deletedGroupGone], checkDeletions);
export const ownership = checker(
  'groups/ownership',
  [p.exclusiveOwnership, p.noSilentZombie],
  checkOwnership,
);
export const processing = checker(
  'groups/processing',
  [p.processedAtLeastOnce, p.processedOnce],
  checkProcessing,
);

/** The checks of this subject, each with the properties that it reports. */

import {
  type CheckDefinition,
  checker,
  groupInvariant,
  invariant,
  watcher,
} from '../definition.ts';
import { assignmentsWatch } from './assignments-watch.ts';
import { checkCloses } from './closes.ts';
import { checkCommits } from './commits.ts';
import { administrationWatch } from './coordinator/administration.ts';
import { fencingWatch } from './coordinator/fencing.ts';
import { fetchedOffsetsWatch } from './coordinator/fetched-offsets.ts';
import { generationsWatch } from './coordinator/generations.ts';
import { rebalancesWatch } from './coordinator/rebalances.ts';
import { reconciliationWatch } from './coordinator/reconciliation.ts';
import { rejoinsWatch } from './coordinator/rejoins.ts';
import { sessionsWatch } from './coordinator/sessions.ts';
import { storedWatch } from './coordinator/stored.ts';
import { checkDeletions } from './deletions.ts';
import { checkGivenUp } from './given-up.ts';
import { checkLoneCommits } from './lone-commits.ts';
import { checkConduct } from './members/conduct.ts';
import { checkZombies } from './members/zombies.ts';
import { committersWatch } from './offsets/committers.ts';
import { checkReading } from './offsets/reading.ts';
import { offsetsWatch } from './offsets-watch.ts';
import { checkOwnership } from './ownership.ts';
import { checkProcessing } from './processing.ts';
import * as p from './properties.ts';
import { checkMemberProtocol } from './protocol/member.ts';
import { recordsWatch } from './records-watch.ts';
import { groupStatements } from './responses.ts';

export const records = groupInvariant(
  'groups/records-watch',
  [p.respondsAfterReplication, p.loadedAsWritten],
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
  [
    p.respondsAfterReplication,
    p.assignedAsJoined,
    p.ownedPartitionsMatchGeneration,
    p.staleRequestsFenced,
  ],
  (c) => groupStatements(c.report),
);
export const closes = checker('groups/closes', [p.closeReturns], checkCloses);
export const commits = checker('groups/commits', [p.committedOffsetDurable], checkCommits);
export const reading = checker(
  'groups/reading',
  [p.noCommitPastRead, p.noReprocessingPastCommit],
  checkReading,
);
export const committers = groupInvariant(
  'groups/committers',
  [p.onlyOwnerCommits],
  committersWatch,
);
export const loneCommits = checker(
  'groups/lone-commits',
  [p.committedOffsetDurable],
  checkLoneCommits,
);
export const givenUp = checker('groups/given-up', [p.commitsBeforeRevoking], checkGivenUp);
export const deletions = checker('groups/deletions', [p.deletedGroupGone], checkDeletions);
export const ownership = checker('groups/ownership', [p.exclusiveOwnership], checkOwnership);
export const zombies = checker('groups/zombies', [p.noSilentZombie], checkZombies);
export const members: CheckDefinition = (context) =>
  context.hasOwnClients
    ? checker(
        'groups/conduct',
        [p.commitsAfterProcessing, p.commitsInOrder, p.stalledMemberYields],
        checkConduct,
      )(context)
    : [];
export const processing = checker(
  'groups/processing',
  [p.processedAtLeastOnce, p.processedOnce],
  checkProcessing,
);
export const sessions = watcher(
  'groups/sessions',
  [p.noEarlyEviction, p.evictedInTime],
  sessionsWatch,
);
export const fencing = watcher('groups/fencing', [p.staleMemberRejected, p.noFalseFencing], (c) =>
  fencingWatch(c.report),
);
export const rebalances = watcher(
  'groups/rebalances',
  [p.noNeedlessRebalance, p.rebalanceStarts, p.rebalanceEnds],
  rebalancesWatch,
);
export const administration = watcher(
  'groups/administration',
  [p.liveGroupProtected, p.offsetRemovedForCause],
  administrationWatch,
);
export const fetchedOffsets = watcher(
  'groups/fetched-offsets',
  [p.fetchReturnsCommitted],
  fetchedOffsetsWatch,
);
export const generations = groupInvariant(
  'groups/generations',
  [p.generationKeepsAssignment],
  (c) => generationsWatch(c.report),
);
export const memberProtocol = checker(
  'groups/member-protocol',
  [p.memberReportsItsState, p.memberFollowsCoordinator, p.memberTracksSession],
  checkMemberProtocol,
);
export const stored = watcher('groups/stored', [p.storedAsAgreed], (c) => storedWatch(c.report));
export const reconciliation = watcher(
  'groups/reconciliation',
  [p.heartbeatReconciles],
  reconciliationWatch,
);
export const rejoins = watcher('groups/rejoins', [p.rejoinRebalances], rejoinsWatch);

/** The checks of this subject, each with the properties that it reports. */

import { checker, invariant, watcher } from '../definition.ts';
import { quorumStatements } from './leadership.ts';
import * as p from './properties.ts';
import { quorumResponsesCheck } from './responses.ts';
import { checkBounded, snapshotsInvariant } from './snapshots.ts';
import { voterChangesInvariant } from './voter-changes.ts';
import { voteStatements } from './votes.ts';

export const leadership = invariant(
  'quorum/leadership',
  [p.preVoteBeforeElection, p.healthyControllerStays, p.leadsWithMajority],
  ({ logs, voters, timeouts, momentOf, report }) => {
    const votersOf = (node: number): readonly number[] => logs.voters.of(node, voters);
    return quorumStatements({ votersOf, momentOf, fetchTimeoutMs: timeouts.quorumFetchMs }, report);
  },
);
export const votes = invariant(
  'quorum/votes',
  [p.onlyVotersVote, p.voteIsKept, p.votesForCompleteLogs],
  (c) => voteStatements(c.logs, c.voters, c.report),
);
export const voterChanges = invariant(
  'quorum/voter-changes',
  [p.oneVoterAtATime, p.voterChangeCommitted, p.votersAsLogged],
  (c) => voterChangesInvariant(c.logs, c.voters, c.report),
);
export const snapshots = invariant(
  'quorum/snapshots',
  [p.snapshotAsLogged, p.trimsBelowSnapshot],
  (c) => snapshotsInvariant(c.logs, c.report),
);
export const bounded = checker('quorum/bounded', [p.metadataLogBounded], (_, report, { atRest }) =>
  checkBounded(atRest, report),
);
export const responses = watcher(
  'quorum/responses',
  [p.quorumResponseMatchesState],
  quorumResponsesCheck,
);

/** The checks of this subject, each with the properties that it reports. */

import { invariant } from '../definition.ts';
import { quorumStatements } from './leadership.ts';
import * as p from './properties.ts';
import { voteStatements } from './votes.ts';

export const leadership = invariant(
  'quorum/leadership',
  [p.askedBeforeElected, p.healthyControllerStays, p.leadsWithMajority],
  ({ voters, timeouts, momentOf, report }) =>
    quorumStatements({ voters, momentOf, fetchTimeoutMs: timeouts.quorumFetchMs }, report),
);
export const votes = invariant(
  'quorum/votes',
  [p.onlyVotersVote, p.voteIsKept, p.votesForCompleteLogs],
  (c) => voteStatements(c.logs, c.voters, c.report),
);

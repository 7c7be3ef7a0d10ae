/** The checks of this subject, each with the properties that it reports. */

import { invariant, watcher } from '../definition.ts';
import { singleVote } from '../quorum/properties.ts';
import { copyingInvariant } from './copying.ts';
import { eligibleInvariant } from './eligible.ts';
import { isrInvariant } from './isr.ts';
import { isrTimingInvariant } from './isr-timing.ts';
import { leaderEpochs } from './leader-epochs.ts';
import { leadersInvariant } from './leaders.ts';
import { logsInvariant } from './logs.ts';
import * as p from './properties.ts';
import { partitionStatements } from './responses.ts';
import { throttlesInvariant } from './throttles.ts';

export const leaders = invariant(
  'replication/leaders',
  [p.monotonicEpoch, p.singleLeader, singleVote],
  (c) => leadersInvariant(c.report),
);
export const logs = invariant(
  'replication/logs',
  [
    p.ackedByMinIsr,
    p.highWatermarkReplicated,
    p.leaderCompleteness,
    p.logMatching,
    p.metadataLogMatching,
    p.monotonicHighWatermark,
    p.noTruncationBelowHighWatermark,
  ],
  logsInvariant,
);
export const copying = invariant(
  'replication/copying',
  [p.followerMatchesLeader, p.truncatesOnlyDivergent],
  (c) => copyingInvariant(c.logs, c.report),
);
export const eligible = invariant(
  'replication/eligible',
  [p.noFencedBrokerInIsr, p.uncleanRestartDetected],
  (c) => eligibleInvariant(c.logs, c.lives, c.report),
);
export const isr = invariant(
  'replication/isr',
  [p.candidateCompleteness, p.isrSuperset, p.moveKeepsCopies],
  (c) => isrInvariant(c.logs, c.lives, c.report),
);
export const responses = invariant(
  'replication/responses',
  [
    p.ackedWhenCommitted,
    p.respondsInCurrentEpoch,
    p.fencedByLeaderEpoch,
    p.fetchWithinLimits,
    p.highWatermarkMoves,
    p.listOffsetsWithinCommitted,
    p.showsCommitted,
    p.readsStopAtLso,
  ],
  (c) => partitionStatements(c.logs, c.timeouts.replicaLagMs, c.report),
);
export const throttles = invariant(
  'replication/throttles',
  [p.throttleRespected],
  throttlesInvariant,
);
export const isrTiming = invariant(
  'replication/isr-timing',
  [p.isrShrinksInTime, p.caughtUpRejoins],
  isrTimingInvariant,
);
export const epochs = watcher(
  'replication/leader-epochs',
  [p.fencedByLeaderEpoch, p.epochEndAsWritten],
  leaderEpochs,
);

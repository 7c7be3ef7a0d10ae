/** All properties. A new one is an object and a line here. */

import type { About, OwnProperty, Property } from '../../harness/check/property.ts';
import { type Guarantees, isPromised, type Promisee } from '../config/guarantees.ts';
import {
  adminDurable,
  deletedReturns,
  metadataMadeUp,
  tellsWhatIs,
  timeLookUp,
} from './admin/properties.ts';
import { decidesOnCommitted, fencedBySession, producerIdsDiffer } from './controller/properties.ts';
import {
  consistentRead,
  duplicate,
  failedRead,
  inconsistentOffsets,
  lostWrite,
  nonmonotonicPoll,
  nonmonotonicSend,
  pollSkip,
  promptWhenCalm,
  readAsSent,
  recordOrder,
  sendsComplete,
  servesWhenCalm,
  unseen,
} from './delivery/properties.ts';
import {
  balanced,
  closeReturns,
  committedOffsetDurable,
  deletedGroupGone,
  exclusiveOwnership,
  givesUpCommitted,
  groupConverges,
  legalAssignment,
  memberEpochMonotonic,
  noCommitPastRead,
  noReprocessingPastCommit,
  noSilentZombie,
  noStaleCommit,
  offsetExpiresDue,
  sticky,
} from './groups/properties.ts';
import {
  choresDone,
  converges,
  failsOverInTime,
  inSyncLives,
  metadataAsLogged,
  monotonicEpoch,
  quietAtRest,
  servesWithout,
  settingsAsCommitted,
  singleLeader,
  singleVote,
  uncleanReturnNoticed,
  unhandledException,
} from './liveness/properties.ts';
import { compactionComplete, compactionSafe } from './old/compaction.ts';
import {
  answersWhatIsKept,
  assignedAsJoined,
  claimsWhatItGot,
  completeWhenMarked,
  fencesTheStale,
  loadedAsWritten,
  stableOffsets,
  transactionGoesOn,
} from './old/coordinators.ts';
import { neverSpins } from './old/processes.ts';
import { processedAtLeastOnce, processedOnce } from './old/processing.ts';
import { availabilityPromised, latencyPromised } from './old/promises.ts';
import {
  ackedWhenCommitted,
  answersInEpoch,
  askedBeforeElected,
  healthyControllerStays,
  heedsFormerLife,
  highWatermarkMoves,
  leadsWithMajority,
  listsWhatIsCommitted,
  numbersInOrder,
  onlyVotersVote,
  showsCommitted,
  showsWhatIsDecided,
  voteIsKept,
  votesForCompleteLogs,
} from './quorum/properties.ts';
import {
  ackedByMinIsr,
  ackedNotLost,
  candidateCompleteness,
  copiesItsLeader,
  cutsWhatDiffers,
  highWatermarkReplicated,
  isrSuperset,
  leaderCompleteness,
  logMatching,
  metadataLogMatching,
  monotonicHighWatermark,
  moveKeepsCopies,
  noTruncationBelowHighWatermark,
  retentionSafe,
} from './replication/properties.ts';
import { flowProperties, machineProperties } from './services/properties.ts';
import {
  checkpointsInTime,
  epochsAsWritten,
  flushedIsDurable,
  flushedSurvives,
  flushesAsSet,
  highWatermarkRestarts,
  producersAsWritten,
  readAsWritten,
  recoveredAsWritten,
  syncedWhenAcknowledged,
  transactionsAsWritten,
} from './storage/properties.ts';
import {
  abortedRead,
  exactlyOnce,
  lastStableOffsetProgresses,
  precommittedRead,
  tornTransaction,
  writeCycle,
} from './transactions/properties.ts';

const all = [
  inconsistentOffsets,
  duplicate,
  lostWrite,
  unseen,
  failedRead,
  pollSkip,
  nonmonotonicPoll,
  nonmonotonicSend,
  recordOrder,
  consistentRead,
  readAsSent,
  sendsComplete,
  promptWhenCalm,
  servesWhenCalm,
  processedAtLeastOnce,
  processedOnce,
  abortedRead,
  precommittedRead,
  tornTransaction,
  writeCycle,
  exactlyOnce,
  lastStableOffsetProgresses,
  monotonicHighWatermark,
  highWatermarkReplicated,
  logMatching,
  copiesItsLeader,
  cutsWhatDiffers,
  metadataLogMatching,
  leaderCompleteness,
  candidateCompleteness,
  noTruncationBelowHighWatermark,
  isrSuperset,
  moveKeepsCopies,
  ackedByMinIsr,
  retentionSafe,
  compactionSafe,
  compactionComplete,
  ackedNotLost,
  flushedSurvives,
  flushedIsDurable,
  flushesAsSet,
  recoveredAsWritten,
  epochsAsWritten,
  producersAsWritten,
  transactionsAsWritten,
  readAsWritten,
  highWatermarkRestarts,
  checkpointsInTime,
  syncedWhenAcknowledged,
  answersInEpoch,
  showsCommitted,
  listsWhatIsCommitted,
  showsWhatIsDecided,
  ackedWhenCommitted,
  heedsFormerLife,
  highWatermarkMoves,
  voteIsKept,
  votesForCompleteLogs,
  askedBeforeElected,
  healthyControllerStays,
  leadsWithMajority,
  onlyVotersVote,
  fencedBySession,
  decidesOnCommitted,
  producerIdsDiffer,
  numbersInOrder,
  singleLeader,
  singleVote,
  monotonicEpoch,
  inSyncLives,
  uncleanReturnNoticed,
  failsOverInTime,
  servesWithout,
  converges,
  quietAtRest,
  choresDone,
  unhandledException,
  metadataAsLogged,
  settingsAsCommitted,
  adminDurable,
  metadataMadeUp,
  tellsWhatIs,
  deletedReturns,
  timeLookUp,
  committedOffsetDurable,
  offsetExpiresDue,
  deletedGroupGone,
  noStaleCommit,
  noCommitPastRead,
  givesUpCommitted,
  noReprocessingPastCommit,
  exclusiveOwnership,
  legalAssignment,
  memberEpochMonotonic,
  balanced,
  sticky,
  groupConverges,
  closeReturns,
  noSilentZombie,
  answersWhatIsKept,
  assignedAsJoined,
  claimsWhatItGot,
  fencesTheStale,
  stableOffsets,
  loadedAsWritten,
  transactionGoesOn,
  completeWhenMarked,
  neverSpins,
  ...machineProperties,
  ...flowProperties,
  latencyPromised,
  availabilityPromised,
] as const;

export type PropertyName = (typeof all)[number]['name'];

/** A property, whatever the facts of its cases. */
export interface AnyProperty extends Omit<Property, 'name' | 'say'> {
  readonly name: PropertyName;
  say(about: About): string;
}

export const properties: readonly AnyProperty[] = all as readonly AnyProperty[];
export const propertyNames: readonly PropertyName[] = properties.map(({ name }) => name);

const byName = new Map(properties.map((one) => [one.name, one]));

/** `own`: those that a scenario brings. */
export function propertyOf(name: PropertyName, own: readonly OwnProperty[] = []): AnyProperty {
  return byName.get(name) ?? (own.find((one) => one.name === name) as AnyProperty);
}

/** Whether it must hold for this partition, or for the cluster where there is none. */
export function isOwed(
  { name, pledge }: Pick<Property, 'name' | 'pledge'>,
  guarantees: Guarantees,
  partition: string | null,
  to: Promisee = {},
): boolean {
  return guarantees.asked === name || isPromised(pledge, guarantees, partition, to);
}

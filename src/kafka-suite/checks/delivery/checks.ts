/** The checks of this subject, each with the properties that it reports. */

import { producerIdsDiffer } from '../controller/properties.ts';
import { checker, invariant, watcher } from '../definition.ts';
import { checkContents } from './contents.ts';
import { checkLosses } from './losses.ts';
import { checkOffsets } from './offsets.ts';
import { checkOrder } from './order.ts';
import { checkPolls } from './polls.ts';
import { producerExpiry } from './producer-expiry.ts';
import { producerDemands, producerIdStatements } from './producers.ts';
import * as p from './properties.ts';
import { SequenceCheck } from './sequences.ts';
import { checkSurvival, putAtRisk } from './survival.ts';

export const producers = invariant(
  'delivery/producers',
  [producerIdsDiffer, p.sequenceNumbersInOrder],
  (c) => [producerDemands(c.report), producerIdStatements(c.report)],
);
export const sequences = watcher(
  'delivery/sequences',
  [p.batchJudgedBySequence],
  (c) => new SequenceCheck(c).on,
);
export const expiry = watcher(
  'delivery/producer-expiry',
  [p.producerExpiresOnTime],
  producerExpiry,
);
export const contents = checker('delivery/contents', [p.readAsSent], checkContents);
export const losses = checker(
  'delivery/losses',
  [p.failedRead, p.lostWrite, p.unseen],
  checkLosses,
);
export const offsets = checker(
  'delivery/offsets',
  [p.deletedDataReturned, p.consistentRead, p.duplicate, p.inconsistentOffsets],
  checkOffsets,
);
export const order = checker('delivery/order', [p.nonmonotonicSend, p.recordOrder], checkOrder);
export const polls = checker('delivery/polls', [p.nonmonotonicPoll, p.pollSkip], checkPolls);
export const survival = checker(
  'delivery/survival',
  [p.ackedNotLost, p.lostWrite, p.unseen],
  ({ history, endUs }, report, { atRest: { logs }, isLive, affectedUntil }) => {
    checkSurvival(history, logs, isLive, endUs, report);
    putAtRisk(history, logs, affectedUntil);
  },
);

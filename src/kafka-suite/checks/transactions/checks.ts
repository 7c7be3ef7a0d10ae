/** The checks of this subject, each with the properties that it reports. */

import { type CheckDefinition, checker, invariant, watcher } from '../definition.ts';
import { respondsAfterReplication } from '../groups/properties.ts';
import { markerEpochs } from './marker-epochs.ts';
import { offsetEffects } from './offset-effects.ts';
import { outcomesCheck } from './outcomes.ts';
import { checkCommittedSends, producerRequests } from './producer-conduct.ts';
import * as p from './properties.ts';
import { protocolHandlers } from './protocol.ts';
import { transactionStatements } from './responses.ts';
import { checkResults } from './results.ts';
import { transactionSteps } from './transaction-steps.ts';
import { checkTransactions } from './transactions.ts';
import { lastStableOffsets, transactionalOffsets } from './visibility.ts';

export const steps = invariant(
  'transactions/transaction-steps',
  [p.legalTransactionTransitions],
  (c) => transactionSteps(c.report),
);
export const responses = invariant(
  'transactions/responses',
  [respondsAfterReplication, p.completesAfterMarkers, p.stableOffsets],
  (c) => transactionStatements(c.logs, c.report),
);
const ofProtocol = [
  p.changeHasCause,
  p.errorHasCause,
  p.expiresOnTime,
  p.markerAsDecided,
  p.stateIsKept,
  p.successIsTrue,
  p.timesOutOnTime,
  p.writesInTransaction,
];
export const protocol: CheckDefinition = (context) =>
  protocolHandlers(context).map((on) => ({
    name: 'transactions/protocol',
    properties: ofProtocol,
    on,
  }));
export const visibility = invariant(
  'transactions/visibility',
  [p.lsoAdvances, p.offsetsWithCommit],
  (c) => [lastStableOffsets(c.logs, c.report), transactionalOffsets(c.logs, c.report)],
);
export const offsets = invariant('transactions/offset-effects', [p.offsetsTakeEffect], (c) =>
  offsetEffects(c.logs, c.report),
);
export const markers = watcher('transactions/marker-epochs', [p.oldCoordinatorFenced], (c) =>
  markerEpochs(c.report),
);
export const producers: CheckDefinition = (context) => {
  if (!context.hasOwnClients) return [];
  const { report, ending } = context;
  const finish = (): void => checkCommittedSends(ending().given, report);
  const on = producerRequests(report);
  return [{ name: 'transactions/producer-conduct', properties: [p.endsCleanly], on, finish }];
};
export const results = checker('transactions/results', [p.exactlyOnce], checkResults);
export const isolation = checker(
  'transactions/transactions',
  [
    p.abortedRead,
    p.lastStableOffsetProgresses,
    p.precommittedRead,
    p.retriesErrors,
    p.tornTransaction,
    p.writeCycle,
  ],
  checkTransactions,
);
export const outcomes = watcher('transactions/outcomes', [p.oneOutcome], outcomesCheck);

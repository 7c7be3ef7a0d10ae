/** The checks of this subject, each with the properties that it reports. */

import { checker, invariant } from '../definition.ts';
import { answersWhatIsKept } from '../groups/properties.ts';
import * as p from './properties.ts';
import { transactionStatements } from './responses.ts';
import { checkResults } from './results.ts';
import { transactionSteps } from './transaction-steps.ts';
import { checkTransactions } from './transactions.ts';

export const steps = invariant('transactions/transaction-steps', [p.transactionGoesOn], (c) =>
  transactionSteps(c.report),
);
export const responses = invariant(
  'transactions/responses',
  [answersWhatIsKept, p.completeWhenMarked, p.stableOffsets],
  (c) => transactionStatements(c.report),
);
export const results = checker('transactions/results', [p.exactlyOnce], checkResults);
export const isolation = checker(
  'transactions/transactions',
  [
    p.abortedRead,
    p.lastStableOffsetProgresses,
    p.precommittedRead,
    p.tornTransaction,
    p.writeCycle,
  ],
  checkTransactions,
);

import { expect, it } from 'vitest';
import { transactionRules } from '../../../../src/kafka/client/transact/transaction-rules.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { wrongRulesOf } from '../../../kafka-suite/bugs/wrong-rules-of.ts';

it('a producer whose id is another one’s is over, and does not go on with a new id', () => {
  const { invalidProducerIdMapping: code, producerFenced, concurrentTransactions } = errorCode;
  const { checkTransactionError } = transactionRules;
  expect([code, producerFenced].map(checkTransactionError)).toEqual(['fatal', 'fatal']);
  expect(checkTransactionError(concurrentTransactions)).toBe('passes');
  const wrong = wrongRulesOf('KAFKA-18019', 'client');
  expect(wrong.checkTransactionError?.(code)).toBe('abortable');
});

it.each([
  ['fatal', ['invalidProducerEpoch', 'invalidTxnState', 'transactionalIdAuthorizationFailed']],
  ['fatal', ['invalidTransactionTimeout', 'invalidRequest', 'unsupportedVersion']],
  ['passes', ['coordinatorNotAvailable', 'coordinatorLoadInProgress', 'notCoordinator']],
  ['passes', ['networkException', 'requestTimedOut', 'unknownTopicOrPartition']],
  ['passes', ['notEnoughReplicas']],
  ['abortable', ['none', 'illegalGeneration', 'unknownServerError']],
] as const)('the verdict is %s on %j', (verdict, names) => {
  for (const name of names)
    expect(transactionRules.checkTransactionError(errorCode[name])).toBe(verdict);
});

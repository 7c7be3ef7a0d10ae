/** Decisions of transactional producers that Kafka's clients got wrong at first. */
import { errorCode } from '../../protocol/errors.ts';

/**
 * What an error means for a producer. `fatal`: it may do nothing more, another one must take its
 * place. `abortable`: its transaction can only be aborted. `passes`: the same again may succeed.
 */
export type TransactionVerdict = 'fatal' | 'abortable' | 'passes';

export interface TransactionRules {
  /**
   * KAFKA-18019: an id that the coordinator maps to another producer is gone for good: who takes a
   * new one and goes on may write again what was committed.
   */
  checkTransactionError(code: number): TransactionVerdict;
}

export const transactionRules: TransactionRules = {
  checkTransactionError(code) {
    switch (code) {
      case errorCode.producerFenced:
      case errorCode.invalidProducerEpoch:
      case errorCode.invalidProducerIdMapping:
      case errorCode.invalidTxnState:
      case errorCode.transactionalIdAuthorizationFailed:
      case errorCode.invalidTransactionTimeout:
      case errorCode.invalidRequest:
      case errorCode.unsupportedVersion:
        return 'fatal';
      case errorCode.coordinatorNotAvailable:
      case errorCode.coordinatorLoadInProgress:
      case errorCode.notCoordinator:
      case errorCode.concurrentTransactions:
      case errorCode.networkException:
      case errorCode.requestTimedOut:
      case errorCode.unknownTopicOrPartition:
      case errorCode.notEnoughReplicas:
        return 'passes';
      default:
        return 'abortable';
    }
  },
};

/**
 * Leaders know of an epoch only that it is old, of a transaction only that it is not open. It may
 * have taken too long: whether its producer is fenced as well the coordinator says, when it is told
 * to abort (KIP-588).
 */
export const isLeftToCoordinator = (leadersCode: number): boolean =>
  leadersCode === errorCode.invalidProducerEpoch || leadersCode === errorCode.invalidTxnState;

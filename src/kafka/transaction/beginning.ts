/**
 * How a producer comes to its id and epoch, and which partitions take part in its transaction:
 * InitProducerId and AddPartitionsToTxn.
 */
import { mark } from '../../base/mark.ts';
import { errorCode } from '../protocol/errors.ts';
import {
  answer,
  type Circumstances,
  type Decide,
  type Decision,
  refusal,
  write,
} from './decision.ts';
import { abortedByCoordinator } from './ending.ts';
import type { ProducerClaim } from './rules.ts';
import {
  holds,
  isNextOf,
  isPreparing,
  nameOf,
  type Transaction,
  type TransactionPartition,
} from './transaction.ts';

/**
 * Gives the id a new epoch, so that whoever had the one before is fenced. An open transaction is
 * aborted first: the producer shall ask again. `claim` is that of a producer which wants to leave
 * its own epoch behind (KIP-360); null: a producer that begins.
 */
export const initProducer =
  (timeoutMs: number, claim: ProducerClaim | null): Decide =>
  (found, circumstances) => {
    const { freshId, nowMs, rules } = circumstances;
    if (found === null && freshId === null) return { kind: 'needs-id' };
    const current = found ?? unborn(freshId as number);
    if (claim !== null && isNextOf(claim.producerId, current)) {
      return answer(errorCode.concurrentTransactions);
    }
    if (claim !== null && !rules.mayRaiseEpoch(claim, current)) {
      return answer(errorCode.producerFenced);
    }
    if (isPreparing(current)) return answer(errorCode.concurrentTransactions);
    if (current.status === 'Ongoing') {
      mark('transaction-aborted-by-successor');
      const aborted = abortedByCoordinator(current, circumstances);
      return write(aborted, refusal(errorCode.concurrentTransactions));
    }
    const isOfPresent = claim === null || claim.producerEpoch === current.producerEpoch;
    if (rules.isExhausted(current.producerEpoch) && isOfPresent) {
      return renewed(current, timeoutMs, claim, circumstances);
    }
    if (claim !== null && !isOfPresent && current.producerEpoch !== -1) {
      // It was given the present one, and did not hear of it.
      if (claim.producerEpoch !== current.lastProducerEpoch)
        return answer(errorCode.producerFenced);
      mark('epoch-bump-repeated');
      const { producerEpoch, producerId } = current;
      return { kind: 'answer', answer: { errorCode: errorCode.none, producerId, producerEpoch } };
    }
    const next: Transaction = {
      ...current,
      ...closed,
      producerEpoch: current.producerEpoch + 1,
      lastProducerEpoch: claim === null ? -1 : current.producerEpoch,
      timeoutMs,
      lastUpdateMs: nowMs,
    };
    return write(next, toldOf(next));
  };

/** All epochs of its id are used up. */
function renewed(
  current: Transaction,
  timeoutMs: number,
  claim: ProducerClaim | null,
  { freshId, nowMs }: Circumstances,
): Decision {
  if (freshId === null) return { kind: 'needs-id' };
  mark('producer-id-exhausted');
  const next: Transaction = {
    ...current,
    ...closed,
    producerId: freshId,
    previousProducerId: current.producerId,
    producerEpoch: 0,
    lastProducerEpoch: claim === null ? -1 : current.producerEpoch,
    timeoutMs,
    lastUpdateMs: nowMs,
  };
  return write(next, toldOf(next));
}

/** The first partition opens the transaction. */
export const addPartitions =
  (
    claim: ProducerClaim,
    partitions: readonly TransactionPartition[],
    clientVersion: number,
  ): Decide =>
  (current, { nowMs }) => {
    const problem = claimProblem(claim, current);
    if (current === null || problem !== errorCode.none) return answer(problem);
    const isOngoing = current.status === 'Ongoing';
    const before = isOngoing ? current.partitions : [];
    const added = new Map(partitions.map((one) => [nameOf(one), one]));
    for (const one of before) added.delete(nameOf(one));
    if (isOngoing && added.size === 0) return answer(errorCode.none);
    const next: Transaction = {
      ...current,
      status: 'Ongoing',
      partitions: [...before, ...added.values()],
      startMs: isOngoing ? current.startMs : nowMs,
      lastUpdateMs: nowMs,
      clientVersion,
    };
    return write(next, refusal(errorCode.none));
  };

/** For a leader that met a batch of this producer: whether the partition is in its transaction. */
export function verifyPartition(
  claim: ProducerClaim,
  partition: TransactionPartition,
  current: Transaction | null,
): number {
  const problem = claimProblem(claim, current);
  if (current === null || problem !== errorCode.none) return problem;
  const isOpen = current.status === 'Ongoing' && holds(current, partition);
  return isOpen ? errorCode.none : errorCode.transactionAbortable;
}

function claimProblem(claim: ProducerClaim, current: Transaction | null): number {
  if (current !== null && isNextOf(claim.producerId, current)) {
    return errorCode.concurrentTransactions;
  }
  if (current === null || current.producerId !== claim.producerId) {
    return errorCode.invalidProducerIdMapping;
  }
  if (current.producerEpoch !== claim.producerEpoch) return errorCode.producerFenced;
  return isPreparing(current) ? errorCode.concurrentTransactions : errorCode.none;
}

const unborn = (producerId: number): Transaction => ({
  producerId,
  previousProducerId: -1,
  nextProducerId: -1,
  producerEpoch: -1,
  lastProducerEpoch: -1,
  timeoutMs: 0,
  status: 'Empty',
  partitions: [],
  lastUpdateMs: -1,
  startMs: -1,
  clientVersion: 0,
});

const closed = { status: 'Empty', partitions: [], startMs: -1, nextProducerId: -1 } as const;

const toldOf = ({ producerId, producerEpoch }: Transaction) => ({
  errorCode: errorCode.none,
  producerId,
  producerEpoch,
});

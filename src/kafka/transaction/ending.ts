/**
 * How a transaction ends: by its producer's word (EndTxn), by its coordinator's where the producer
 * is silent for too long or another one takes its id, and, once all markers are written, for good.
 * In the second protocol (KIP-890) each end raises the epoch, and a request of the epoch before is
 * a repetition of the one that did.
 */

import { mark } from '../../base/mark.ts';
import { errorCode } from '../protocol/errors.ts';
import {
  answer,
  type Circumstances,
  type Decide,
  type Decision,
  refusal,
  type TransactionAnswer,
  write,
} from './decision.ts';
import type { ProducerClaim, TransactionRules } from './rules.ts';
import { isNextOf, isPreparing, lastEpoch, type Transaction } from './transaction.ts';

export const endTransaction =
  (claim: ProducerClaim, isCommit: boolean, clientVersion: number): Decide =>
  (current, circumstances) => {
    if (current === null) return answer(errorCode.invalidProducerIdMapping);
    if (isNextOf(claim.producerId, current)) return answer(errorCode.concurrentTransactions);
    const repeated = isRepeated(claim, current);
    if (claim.producerId !== current.producerId && !repeated) {
      return answer(errorCode.invalidProducerIdMapping);
    }
    const { status } = current;
    if (repeated) return answerAgain(current, isCommit);
    if (claim.producerEpoch !== current.producerEpoch) return answer(errorCode.producerFenced);
    if (status === 'Ongoing') return prepare(current, isCommit, clientVersion, circumstances);
    // The next one, which may be over before the markers of this one are written.
    if (isPreparing(current)) return answer(circumstances.rules.codeOfEarlyEnd(clientVersion));
    // Nothing is open. To abort that is no mistake in the second protocol, whose producer does not
    // know whether a partition was ever added.
    if (clientVersion >= 2) {
      if (isCommit) return answer(errorCode.invalidTxnState);
      return prepare(current, false, clientVersion, circumstances);
    }
    const isSame = status === (isCommit ? 'CompleteCommit' : 'CompleteAbort');
    return isSame ? { kind: 'answer', answer: toldOf(current) } : answer(errorCode.invalidTxnState);
  };

/** The request of this epoch was granted, and raised it. */
function isRepeated(claim: ProducerClaim, current: Transaction): boolean {
  const { clientVersion, previousProducerId, producerEpoch, producerId, status } = current;
  if (clientVersion < 2 || status === 'Empty' || status === 'Ongoing') return false;
  const hasNewEpoch = claim.producerId === producerId && claim.producerEpoch + 1 === producerEpoch;
  const hasNewId =
    claim.producerId === previousProducerId &&
    claim.producerEpoch === lastEpoch &&
    producerEpoch === 0;
  return hasNewEpoch || hasNewId;
}

function answerAgain(current: Transaction, isCommit: boolean): Decision {
  const { status } = current;
  mark('end-repeated');
  const isSame = status.endsWith(isCommit ? 'Commit' : 'Abort');
  if (!isSame) {
    mark('end-contradicts-decision');
    return answer(errorCode.invalidTxnState);
  }
  if (isPreparing(current)) return answer(errorCode.concurrentTransactions);
  // Its coordinator aborted it under the epoch above all that producers have. Who went on with that
  // could never end a transaction again (KAFKA-20090).
  if (current.producerEpoch > lastEpoch) return answer(errorCode.producerFenced);
  return { kind: 'answer', answer: toldOf(current) };
}

function prepare(
  current: Transaction,
  isCommit: boolean,
  clientVersion: number,
  { freshId, nowMs, rules }: Circumstances,
): Decision {
  const { producerEpoch: epoch } = current;
  const takesNewId = clientVersion >= 2 && rules.isExhausted(epoch);
  if (takesNewId && freshId === null) return { kind: 'needs-id' };
  const next: Transaction = {
    ...current,
    status: isCommit ? 'PrepareCommit' : 'PrepareAbort',
    producerEpoch: rules.epochAfterEnd(epoch, clientVersion),
    lastProducerEpoch: clientVersion >= 2 ? epoch : current.lastProducerEpoch,
    nextProducerId: takesNewId ? (freshId as number) : -1,
    startMs: current.status === 'Ongoing' ? current.startMs : nowMs,
    partitions: current.status === 'Ongoing' ? current.partitions : [],
    lastUpdateMs: nowMs,
    clientVersion,
  };
  return write(next, toldOf(next));
}

/** Its producer is not asked, and fenced. */
export function abortedByCoordinator(
  current: Transaction,
  { nowMs, rules }: Circumstances,
): Transaction {
  return {
    ...current,
    status: 'PrepareAbort',
    producerEpoch: rules.fencingEpoch(current.producerEpoch),
    lastProducerEpoch: -1,
    lastUpdateMs: nowMs,
  };
}

/**
 * Also one that began so far in the future: by a clock that was ahead, which else would keep it
 * open, and its partitions' readers waiting, for as long as that clock was wrong.
 */
export const isOverdue = (
  { startMs, status, timeoutMs }: Transaction,
  nowMs: number,
  rules: TransactionRules,
): boolean => status === 'Ongoing' && rules.timesOut(nowMs - startMs, timeoutMs);

export const timeOut: Decide = (current, circumstances) => {
  if (current === null || !isOverdue(current, circumstances.nowMs, circumstances.rules))
    return answer(errorCode.none);
  mark('transaction-timed-out');
  return write(abortedByCoordinator(current, circumstances), refusal(errorCode.none));
};

/** All partitions have their markers. */
export const complete: Decide = (current, { nowMs }) => {
  if (current === null || !isPreparing(current)) return answer(errorCode.none);
  const { nextProducerId, producerEpoch, producerId, status } = current;
  const takesNewId = nextProducerId >= 0;
  const next: Transaction = {
    ...current,
    status: status === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    producerId: takesNewId ? nextProducerId : producerId,
    previousProducerId: takesNewId ? producerId : current.previousProducerId,
    nextProducerId: -1,
    producerEpoch: takesNewId ? 0 : producerEpoch,
    partitions: [],
    lastUpdateMs: nowMs,
  };
  return write(next, refusal(errorCode.none));
};

/** Whom the producer is from now on: after the last epoch of an id it is the first of the next. */
function toldOf({ nextProducerId, producerEpoch, producerId }: Transaction): TransactionAnswer {
  const takesNewId = nextProducerId >= 0;
  return {
    errorCode: errorCode.none,
    producerId: takesNewId ? nextProducerId : producerId,
    producerEpoch: takesNewId ? 0 : producerEpoch,
  };
}

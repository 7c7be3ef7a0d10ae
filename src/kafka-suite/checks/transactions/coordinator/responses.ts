/**
 * Verifies that each response of a transaction coordinator fits a state that the id had while the
 * request was processed. It does not verify errors that send the client to another coordinator.
 */
import type { Micros } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import type { Report } from '../../contract.ts';
import { eventEvidence } from '../../evidence.ts';
import { coordinatorWriting } from '../excuses.ts';
import { errorHasCause, successIsTrue } from '../properties.ts';
import type { Exchange } from './model.ts';
import { type CoordinatorRequest, isSame, type Result, refersTo } from './requests.ts';
import { formatState, isPrepared, type State } from './state.ts';

export function checkResponse(exchange: Exchange, atUs: Micros, report: Report): void {
  const { request: whole, states, results } = exchange;
  for (const [index, result] of results!.entries()) {
    const request = { ...whole, partitions: whole.partitions.slice(index, index + 1) };
    const { code } = result;
    const isSuccess = code === errorCode.none;
    const explains = causeOf.get(code);
    if (!isSuccess && explains === undefined) continue; // no case
    const last = states.at(-1)!;
    const partition = last?.seen.observation.coordinator ?? null;
    const property = isSuccess ? successIsTrue : errorHasCause;
    atRisk(property, partition === null ? undefined : { partition });
    const fits = (found: State | null, at: number): boolean => {
      const state = found?.status === 'Dead' ? null : found;
      if (!isSuccess) return explains!(request, state);
      return state !== null && isGranted(request, state, result, at > 0);
    };
    if (states.some(fits)) continue; // holds
    const { api, node, transactionalId, producerId, producerEpoch, action } = request;
    const says = { transactionalId, action, producerId, producerEpoch, error: errorName(code) };
    const isBusy = code === errorCode.concurrentTransactions && exchange.wasWriting;
    report(property, {
      about: { ...says, api, node, state: formatState(last) },
      ...{ atUs, partition, excusedBy: isBusy ? coordinatorWriting : null },
      evidence: [
        { is: 'answer', atUs, node, api, says },
        ...(last === null ? [] : [eventEvidence(last.seen)]),
      ],
    });
  }
}

const isEnd = ({ action }: CoordinatorRequest): boolean =>
  action === 'commit' || action === 'abort';

const isDecidedAs = ({ action }: CoordinatorRequest, { status }: State): boolean =>
  status.endsWith(action === 'commit' ? 'Commit' : 'Abort');

const isOneEpochBehind = (request: CoordinatorRequest, state: State): boolean =>
  request.producerId === state.producerId && request.producerEpoch + 1 === state.producerEpoch;

const isOpenWith = ({ partitions }: CoordinatorRequest, state: State): boolean =>
  state.status === 'Ongoing' &&
  partitions.every((entry) => state.partitions.some((one) => refersTo(entry, one)));

/** `isNew`: the state came about after the request arrived. */
function isGranted(
  request: CoordinatorRequest,
  state: State,
  result: Result,
  isNew: boolean,
): boolean {
  const wasRenewed = request.producerId >= 0 && request.producerId === state.previousId;
  if (request.action === 'init') {
    if (!isSame(result, state)) return false;
    if (isNew && state.status === 'Empty') return true;
    return wasRenewed || (isOneEpochBehind(request, state) && state.isOwnBump !== 'no');
  }
  if (!isEnd(request)) return isSame(request, state) && isOpenWith(request, state);
  if (!isDecidedAs(request, state)) return false;
  if (wasRenewed) return true;
  if (request.protocol === 1)
    return isSame(request, state) || (isOneEpochBehind(request, state) && state.protocol !== 1);
  const hasNewId = result.producerId !== state.producerId && result.producerEpoch === 0;
  return isOneEpochBehind(request, state) && (isSame(result, state) || hasNewId);
}

/** Whether the request certainly repeats the one that led to this state (KIP-360, KIP-890). */
function isRetry(request: CoordinatorRequest, state: State): boolean {
  if (!isOneEpochBehind(request, state) || state.isOwnBump !== 'yes') return false;
  if (request.action === 'init') return state.status === 'Empty';
  return (
    isEnd(request) && request.protocol === 2 && state.protocol === 2 && isDecidedAs(request, state)
  );
}

type Explains = (request: CoordinatorRequest, state: State | null) => boolean;

const isFenced: Explains = (request, state) =>
  state !== null && request.producerId >= 0 && !isSame(request, state) && !isRetry(request, state);

const isInvalid: Explains = (request, state) => {
  if (state === null || request.action === 'init' || request.action === 'add') return false;
  if (request.action === 'verify') return !isOpenWith(request, state);
  if (!isSame(request, state)) return !isRetry(request, state);
  if (state.status === 'Ongoing' || isPrepared(state)) return false;
  return request.protocol === 2 ? request.action === 'commit' : !isDecidedAs(request, state);
};

/** The states in which a coordinator may return each error. */
const causeOf = new Map<number, Explains>([
  [errorCode.producerFenced, isFenced],
  [errorCode.invalidProducerEpoch, isFenced],
  [errorCode.invalidTxnState, isInvalid],
  [errorCode.transactionAbortable, isInvalid],
  [
    errorCode.invalidProducerIdMapping,
    (request, state) => request.action !== 'init' && request.producerId !== state?.producerId,
  ],
  [errorCode.concurrentTransactions, (_, state) => state !== null && isPrepared(state)],
]);

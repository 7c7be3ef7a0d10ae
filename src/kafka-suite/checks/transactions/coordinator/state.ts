/** The state of a transactional id, and what follows about it from the requests that led there. */
import type { WallMs } from '../../../../base/ids.ts';
import type { SeenOf } from '../../../model/seen.ts';
import { type CoordinatorRequest, type Identity, isSame } from './requests.ts';

/** Bounds of a value that is not known exactly. */
export interface Range {
  readonly min: number;
  readonly max: number;
}

export const unknown: Range = { min: -Infinity, max: Infinity };

export const rangeOf = (values: readonly number[]): Range =>
  values.length === 0
    ? unknown
    : {
        min: values.reduce((a, b) => Math.min(a, b)),
        max: values.reduce((a, b) => Math.max(a, b)),
      };

export interface State extends Identity {
  /** The first event that showed it. */
  readonly seen: SeenOf<'transaction'>;
  readonly status: string;
  readonly partitions: readonly string[];
  /** Whether the producer of the previous epoch asked for this one, and may repeat that request. */
  readonly isOwnBump: 'yes' | 'maybe' | 'no';
  /** The protocol of the last transaction; null if it is not known. */
  readonly protocol: 1 | 2 | null;
  /** The producer id before its epochs ran out; −1 if there was none. */
  readonly previousId: number;
  readonly timeoutMs: Range;
  /** By the wall clock of the coordinator that opened the transaction. */
  readonly startedMs: Range;
  /** By the wall clock of the coordinator that wrote this state. */
  readonly updatedMs: Range;
}

/** One step in the log of a transactional id. */
export interface Change {
  readonly before: State;
  readonly now: State;
  /** The requests that can have caused it. */
  readonly causes: readonly CoordinatorRequest[];
  /** The latest update time of an id that a coordinator could expire when it wrote the step. */
  readonly expirableUntilMs: WallMs;
}

export const isPrepared = ({ status }: Pick<State, 'status'>): boolean =>
  status.startsWith('Prepare');

/** A state whose history is not known. */
export function bareState(seen: SeenOf<'transaction'>): State {
  const { status, producerId, producerEpoch, partitions } = seen.observation;
  return {
    ...{ seen, status, producerId, producerEpoch, partitions, previousId: -1 },
    ...{ isOwnBump: 'maybe', protocol: null },
    ...{ timeoutMs: unknown, startedMs: unknown, updatedMs: unknown },
  };
}

export const isUnchanged = (a: State, b: State): boolean =>
  a.status === b.status && isSame(a, b) && a.partitions.length === b.partitions.length;

/** Whether a coordinator in the state `before` may react to the request with the state `now`. */
export function canCause(request: CoordinatorRequest, before: State | null, now: State): boolean {
  const { action, producerId } = request;
  const isCurrent = before !== null && isSame(request, before);
  if (now.status === 'Empty') {
    const isNew = before?.producerId !== now.producerId;
    return action === 'init' && (producerId < 0 || isCurrent || isNew);
  }
  if (now.status === 'Ongoing') return action === 'add' && isCurrent;
  if (now.status === 'PrepareCommit') return action === 'commit' && isCurrent;
  if (now.status !== 'PrepareAbort') return false;
  if (action !== 'init') return action === 'abort' && isCurrent;
  const ids = [-1, before?.producerId, before?.previousId];
  return before?.status === 'Ongoing' && ids.includes(producerId);
}

/** Whether a coordinator's clock could show the transaction as timed out at `atMs`. */
export function mayHaveTimedOut({ status, startedMs, timeoutMs }: State, atMs: Range): boolean {
  // A start that lies far in the future times out too: its clock was wrong.
  const longestMs = Math.max(atMs.max - startedMs.min, startedMs.max - atMs.min);
  return status === 'Ongoing' && longestMs >= timeoutMs.min;
}

/** Adds to `now` what follows from the state before it and from its possible causes. */
export function derive(
  before: State | null,
  now: State,
  causes: readonly CoordinatorRequest[],
  updatedMs: Range,
): State {
  const last = before ?? now;
  const isRenewed = last.producerId !== now.producerId && last.status !== 'Dead';
  const previousId = isRenewed ? last.producerId : last.previousId;
  const kept = { ...last, ...now, previousId, updatedMs };
  const { isOwnBump, protocol, timeoutMs, startedMs } = last;
  const state = { ...kept, isOwnBump, protocol, timeoutMs, startedMs };
  if (now.status === 'Empty') {
    const own = causes.filter(({ producerId }) => producerId >= 0);
    return {
      ...state,
      isOwnBump: own.length === 0 ? 'no' : own.length === causes.length ? 'yes' : 'maybe',
      timeoutMs: rangeOf(causes.map((one) => one.timeoutMs)),
    };
  }
  if (now.status === 'Ongoing') {
    const started = last.status === 'Ongoing' ? startedMs : updatedMs;
    return { ...state, startedMs: started, protocol: common(causes.map((one) => one.protocol)) };
  }
  if (!isPrepared(now)) return state;
  const ends = causes.filter(({ action }) => action !== 'init');
  const mayBeFenced =
    now.status === 'PrepareAbort' &&
    (ends.length < causes.length || mayHaveTimedOut(last, updatedMs));
  const protocols = [...ends.map((one) => one.protocol), ...(mayBeFenced ? [protocol] : [])];
  const bump = ends.length === 0 ? 'no' : mayBeFenced ? 'maybe' : 'yes';
  const isBumped = now.producerEpoch > last.producerEpoch;
  return { ...state, protocol: common(protocols), isOwnBump: isBumped ? bump : isOwnBump };
}

function common(protocols: readonly State['protocol'][]): State['protocol'] {
  const [first = null] = protocols;
  return protocols.every((one) => one === first) ? first : null;
}

export const formatState = (state: State | null): string =>
  state === null || state.status === 'Dead'
    ? 'unknown'
    : `${state.status} with producer ${state.producerId} in epoch ${state.producerEpoch}`;

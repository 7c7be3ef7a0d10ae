/**
 * The states that a record passes through in a service, and the events that can end a state. The
 * story of a loss names the record's last state, and the event that ended it.
 */

import type { ServiceContext } from '../context/context.ts';
import { roundingUs } from '../observed/disturbance.ts';
import type { ServiceProcess } from '../observed/processes.ts';

const states = {
  'not-assigned': 'no process of this service was reading its partition',
  'not-delivered': 'it was not yet delivered',
  'in-memory': 'it was held in memory',
  unsynced: 'it was written but not synced',
  'not-durable': 'it was written but not durable',
  uncommitted: 'it was written but not committed',
  stored: 'it was stored',
} as const;

const ends = {
  crash: 'the process crashed',
  'power-loss': 'the machine lost power',
  kill: 'the process was killed',
  stop: 'the process was stopped',
  exit: 'the process exited',
  'send-failed': 'its send failed',
  'call-failed': 'its request failed',
  error: 'its work failed',
  discard: 'the code removed it',
  skip: 'its redelivery was skipped',
  commit: 'a commit passed it',
  'later-read': 'a read began after it',
  archive: 'the broker archived it',
  abort: 'its transaction was aborted',
  truncation: 'the log dropped it',
  'store-failed': 'the machine that stored it failed',
  removal: 'a later transaction removed it',
} as const;

export type RecordState = keyof typeof states;
export type StateEnd = keyof typeof ends;

/**
 * The state that a lost record was last in (such as held in memory), and the event that ended it
 * (such as a crash). Empty if the record could not be traced, and in results of older versions.
 */
export type LastState = {
  readonly state?: RecordState;
  /** Missing if nothing is known to have ended that state. */
  readonly endedBy?: StateEnd;
  /** True if only the order of events points to `endedBy`, and no rerun has confirmed it. */
  readonly isUntested?: boolean;
};

/**
 * Returns text to append to a loss's message, such as ". It was lost while it was held in memory,
 * when the process crashed". Returns '' if the record's last state is unknown. `hasCopy`: a table,
 * key or file still has the record, or at least its id.
 */
export function stateInWords({ state, endedBy, isUntested }: LastState, hasCopy: boolean): string {
  if (state === undefined) return '';
  if (hasCopy)
    return endedBy && !isUntested
      ? `. One copy was lost while ${states[state]}, when ${ends[endedBy]}`
      : '';
  if (endedBy === undefined) return `. It was last seen while ${states[state]}`;
  return isUntested
    ? `. It was last seen while ${states[state]}, before ${ends[endedBy]}`
    : `. It was lost while ${states[state]}, when ${ends[endedBy]}`;
}

/** Whether this event destroys only what a process holds in memory. */
export const endsMemory = (end: StateEnd | undefined): boolean =>
  /^(crash|power-loss|kill|stop|exit|discard)$/.test(end ?? '');

/** How a process ended, and so lost its memory; undefined if it still runs. */
export function endOfProcess(
  { disturbances }: Pick<ServiceContext, 'disturbances'>,
  { machine, end, sigtermUs }: ServiceProcess,
): StateEnd | undefined {
  if (end === null) return undefined;
  if (end.code !== null) return sigtermUs === null ? 'exit' : 'stop';
  const { kind = '' } =
    disturbances(end.atUs - roundingUs, end.atUs).findLast(
      (one) => one.machines.includes(machine) && /^(crash|power-loss)$/.test(one.kind),
    ) ?? {};
  return kind === 'crash' || kind === 'power-loss' ? kind : 'kill';
}

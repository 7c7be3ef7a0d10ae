/** An output that a pending timer may still write is neither lost nor known to arrive. */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../context/context.ts';
import { tableOf } from '../effects/table/table.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import { intervalUs, longUs } from './times.ts';

export const processesOf = ({ processes }: ServiceContext, service: string): ServiceProcess[] =>
  processes.all.filter((one) => one.service === service);

const mostTimerWaits = 10;

/**
 * Begins a wait for the pending timers, because a scheduled retry may still write an output.
 * Returns when the last one fires, or null if there is none to wait for. `waitsUs` has the
 * beginnings of the earlier waits, and gets this one. A later timer is noted in its process.
 */
export function awaitTimers(context: ServiceContext, waitsUs: Micros[]): Micros | null {
  const { processes, machines, now } = context;
  // No timer extends a stated limit. Any service may be the one that owes the output.
  if (Object.values(machines).every(({ catchUpWithinMs }) => catchUpWithinMs)) return null;
  const lastUs = waitsUs.at(-1);
  if (waitsUs.push(now()) > mostTimerWaits) return null;
  // A periodic job is waited for again only if it failed.
  const isFirst = lastUs === undefined;
  if (
    !isFirst &&
    tableOf(context).every((row) => row.origin.atUs < lastUs || row.outcome === 'kept')
  )
    return null;
  const awaitedUs: Micros[] = [];
  for (const one of processes.all.filter(({ end }) => end === null)) {
    // A real process keeps its timers in its own memory.
    const unseen = isFirst && one.log !== null && !one.isRealTime ? [2 * intervalUs] : [];
    for (const leftUs of one.timersUs?.() ?? unseen)
      if (leftUs <= longUs) awaitedUs.push(leftUs);
      else one.pendingTimerUs = Math.min(one.pendingTimerUs ?? leftUs, leftUs);
  }
  return awaitedUs.length === 0 ? null : now() + Math.max(...awaitedUs);
}

/**
 * Whether one of these processes had a timer for which the trial did not wait. The trial is then
 * inconclusive even if its gaps are accepted, because the output may also be lost.
 */
export function awaitsTimer(
  { findings }: ServiceContext,
  holders: readonly ServiceProcess[],
): boolean {
  const holder = holders.find(({ pendingTimerUs }) => pendingTimerUs !== undefined);
  if (holder === undefined) return false;
  const { service, pendingTimerUs } = holder;
  const message = `an output was missing while ${service} had a timer due in ${Math.ceil(pendingTimerUs! / 1e6)} s, which may be a retry. Set catchUpWithinMs on each service to the time within which its outputs must arrive`;
  findings.warnings.add('timer-pending', service, message);
  findings.inconclusive.push(message);
  return true;
}

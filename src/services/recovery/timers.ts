/** An output that a pending timer may still write is neither lost nor known to arrive. */

import type { ServiceContext } from '../context/context.ts';
import type { ServiceProcess } from '../observed/processes.ts';

export const processesOf = ({ processes }: ServiceContext, service: string): ServiceProcess[] =>
  processes.all.filter((one) => one.service === service);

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

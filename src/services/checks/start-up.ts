/** Tells an instance that is still starting up from one that hangs, or that has begun to work. */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { ServiceContext } from '../context/context.ts';
import { faultsReaching } from '../faults/reach.ts';
import { stillStarting } from '../findings/excuses.ts';
import type { ServiceProcess } from '../observed/processes.ts';

/** What a start may take while a fault affects another machine that it needs. */
const disturbedStartUpMs = 30_000;
/** For a client's retry, which a quick start did not need. */
const leastStartUpMs = 2_000;

export const hasStarted = (one: ServiceProcess): boolean => one.workedUs >= 0 || one.isConsumer;

/**
 * Whether a process ended in a race at start-up, such as with another service's migration.
 * `loadUs` is when the services were ready for the load.
 */
export function wasStarting(one: ServiceProcess, loadUs: Micros): boolean {
  const endUs = one.sigtermUs ?? one.end!.atUs;
  const hasInput = one.isReady || one.hasEffect || one.deliveredUs >= 0;
  return !(hasInput && endUs >= loadUs) && endUs - one.startedUs < msToMicros(disturbedStartUpMs);
}

/** `own` are the processes of an instance that did nothing, and `all` those of its service. */
export function excusesStartUp(
  context: ServiceContext,
  own: readonly ServiceProcess[],
  all: readonly ServiceProcess[],
): boolean {
  const last = own.at(-1);
  const started = all.filter(hasStarted);
  if (last === undefined || started.length === 0) return false;
  const { machine, service } = last;
  const usualUs = Math.max(
    msToMicros(Math.max(leastStartUpMs, context.machines[service]!.startUpMs ?? 0)),
    ...started.map((one) => 2 * startUpUsOf(context, one)),
  );
  const isCutShort = (one: ServiceProcess): boolean => {
    const endUs = one.sigtermUs ?? one.end?.atUs ?? context.now();
    const fromUs = one.startedUs - context.messaging.waitsOf(one).recoveryUs;
    const isDisturbed = faultsReaching(context, [machine], fromUs, endUs).some(
      ({ kind, machines }) => !machines.includes(machine) || ['pause', 'isolate'].includes(kind),
    );
    const withinUs = Math.max(usualUs, isDisturbed ? msToMicros(disturbedStartUpMs) : 0);
    return !one.hasFailed && endUs - one.startedUs < withinUs;
  };
  const wasHit = context
    .disturbances(0, last.startedUs)
    .some(({ machines }) => machines.includes(machine));
  if (!wasHit || !own.every(isCutShort)) return false;
  context.findings.warnings.add(stillStarting, service, `${machine} was still starting up`);
  return true;
}

/** An upper bound: not all that a process does is an event of the history. */
function startUpUsOf({ effects, processes, now }: ServiceContext, one: ServiceProcess): Micros {
  const first = effects.all.find((event) => event.is !== 'process' && processes.of(event) === one);
  return Math.min((first?.atUs ?? now()) - one.startedUs, msToMicros(disturbedStartUpMs));
}

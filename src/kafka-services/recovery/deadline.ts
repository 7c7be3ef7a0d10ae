/** How long a trial waits for one item of unfinished work. Everything here is pure. */

import type { Micros } from '../../base/ids.ts';
import { unservedIn } from '../../services/recovery/lane.ts';
import { intervalUs, momentUs, timeoutUs, usualUs } from '../../services/recovery/times.ts';
import type { Work } from './work.ts';

/** What the scenario and Kafka allow one service. */
export interface Allowance {
  /** The service's `catchUpWithinMs`, if it sets one. */
  readonly limitUs?: Micros | undefined;
  /** Whether the service's `mayBreak` lists `service-makes-progress`. */
  readonly isRelaxed?: boolean;
  /** The share group's lock duration. A record that a fault left locked is redelivered after it. */
  readonly lockUs?: Micros;
  /** Until this time, a group member that has exited may still hold the service's partitions. */
  readonly heldUntilUs?: Micros;
}

export type Terms = {
  readonly beganUs: Micros;
  /** When the last fault or the load ended, or when the last awaited timer fires. */
  readonly sinceUs: Micros;
  /** The length of the long wait, which is the most that this trial allows for a recovery. */
  readonly longUs: Micros;
} & (
  | { readonly after: 'fault' }
  | {
      readonly after: 'load';
      readonly services: ReadonlyMap<string, Allowance>;
      /** The last time that any work other than a missing output was unfinished. */
      readonly busyUs: Micros;
      /** When the services were last active. Set only for a short wait. */
      readonly activeUs?: Micros | undefined;
    }
);

/** When the trial stops waiting for the work. */
export function deadlineOf(work: Work, terms: Terms): Micros {
  const { beganUs, sinceUs, longUs } = terms;
  if (work.optionalSinceUs !== undefined) return work.optionalSinceUs + 2 * intervalUs;
  // The wait continues past `catchUpWithinMs`, to distinguish a slow service from a stuck one.
  if (terms.after === 'fault') return Math.max(sinceUs + longUs, beganUs + timeoutUs);
  const { services, busyUs, activeUs = Infinity } = terms;
  // Once every partition is read, record locks and dead members' sessions cannot delay an output.
  const readUs = work.kind === 'output' ? Math.max(busyUs, sinceUs) : Infinity;
  const deadlineFor = (service: Allowance): Micros => {
    const usualEndUs = Math.min(
      endOfLimit(service, sinceUs),
      readUs + (service.limitUs ?? usualUs),
    );
    return Math.max(usualEndUs, work.mayBeLate && isPatientWith(service) ? beganUs + longUs : 0);
  };
  if (work.kind !== 'output') return deadlineFor(services.get(work.service)!);
  return Math.min(Math.max(0, ...services.values().map(deadlineFor)), activeUs + momentUs);
}

/** Whether the service may get the long wait (`longUs`) after the load. */
export const isPatientWith = ({ limitUs, isRelaxed }: Allowance): boolean =>
  limitUs === undefined && !isRelaxed;

/** When the `catchUpWithinMs` of a service runs out, if it counts from `sinceUs`. */
function endOfLimit(
  { limitUs = usualUs, lockUs = 0, heldUntilUs = 0 }: Allowance,
  sinceUs: Micros,
): Micros {
  return Math.max(sinceUs + limitUs + lockUs, heldUntilUs);
}

/** Returns the work that has exceeded its service's `catchUpWithinMs` after a fault. */
export function tooSlow(
  all: readonly Work[],
  services: ReadonlyMap<string, Allowance>,
  sinceUs: Micros,
  nowUs: Micros,
): Work[] {
  const known = all.filter(showsSlowness);
  const late = known.filter((one) => {
    const allowance = services.get(one.service);
    if (allowance?.limitUs === undefined || one.partition?.mayBeUnknown) return false;
    return nowUs >= endOfLimit(allowance, sinceUs);
  });
  // A late output or response may be waiting on another service that is still within its limit.
  const isOwn = ({ kind }: Work): boolean => kind === 'partition' || kind === 'instance';
  return late.length === known.length ? late : late.filter(isOwn);
}

/** Whether late work means that its service is slow. Commits and writes may just be rare. */
export const showsSlowness = ({ kind }: Work): boolean =>
  kind !== 'commit' && kind !== 'destination';

/** Whether the flow's oldest waiting input has not been filtered yet, so may need no output. */
export const awaitsFilter = ({ lane }: Work): boolean =>
  lane !== undefined && unservedIn(lane)[0]?.awaitsFilter === true;

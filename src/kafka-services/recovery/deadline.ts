/** How long a trial waits for one item of unfinished work. Everything here is pure. */

import type { Micros } from '../../base/ids.ts';
import { unservedIn } from '../../services/recovery/lane.ts';
import { intervalUs, momentUs, timeoutUs, usualUs } from '../../services/recovery/times.ts';
import type { Work } from './work.ts';

/** What the scenario and Kafka allow one service. */
export interface Allowance {
  /** Its `catchUpWithinMs`, if it states one. */
  readonly limitUs?: Micros | undefined;
  /** Its `mayBreak` lists `service-makes-progress`. */
  readonly isRelaxed?: boolean;
  /** A record of a share group that a fault has left locked comes again after this time. */
  readonly lockUs?: Micros;
  /** Until then, its partitions may stay with a member that has ended. */
  readonly heldUntilUs?: Micros;
}

export type Terms = {
  readonly beganUs: Micros;
  /** The end of the last fault, of the load, or of the last timer that is waited for. */
  readonly sinceUs: Micros;
  /** The longest wait of this trial. */
  readonly longUs: Micros;
} & (
  | { readonly after: 'fault' }
  | {
      readonly after: 'load';
      readonly services: ReadonlyMap<string, Allowance>;
      /** When anything other than an output was last unfinished. */
      readonly busyUs: Micros;
      /** Set if the wait is shortened: when the services last did anything. */
      readonly activeUs?: Micros | undefined;
    }
);

/** When the trial stops waiting for the work. */
export function deadlineOf(work: Work, terms: Terms): Micros {
  const { beganUs, sinceUs, longUs } = terms;
  if (work.optionalSinceUs !== undefined) return work.optionalSinceUs + 2 * intervalUs;
  // The wait goes on after a stated limit, to tell a slow service from one that is stuck.
  if (terms.after === 'fault') return Math.max(sinceUs + longUs, beganUs + timeoutUs);
  const { services, busyUs, activeUs = Infinity } = terms;
  // Once every partition is read, no lock and no session of an ended member delays an output.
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

/** Whether a service can get the long wait after the load. */
export const isPatientWith = ({ limitUs, isRelaxed }: Allowance): boolean =>
  limitUs === undefined && !isRelaxed;

/** When the `catchUpWithinMs` of a service runs out, if it counts from `sinceUs`. */
function endOfLimit(
  { limitUs = usualUs, lockUs = 0, heldUntilUs = 0 }: Allowance,
  sinceUs: Micros,
): Micros {
  return Math.max(sinceUs + limitUs + lockUs, heldUntilUs);
}

/** After a fault, the work that has outlasted the stated limit of its service. */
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
  // An output or a response may wait for another service, which still has time.
  const isOwn = ({ kind }: Work): boolean => kind === 'partition' || kind === 'instance';
  return late.length === known.length ? late : late.filter(isOwn);
}

/** A service may seldom commit or write, so a wait for those does not show that it is slow. */
export const showsSlowness = ({ kind }: Work): boolean =>
  kind !== 'commit' && kind !== 'destination';

/** Whether a flow may merely lack an input that its filter accepts. */
export const awaitsFilter = ({ lane }: Work): boolean =>
  lane !== undefined && unservedIn(lane)[0]?.awaitsFilter === true;

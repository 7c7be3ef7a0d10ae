/**
 * Waits until the services work again after a fault, so that the next fault cannot cure them before
 * they are checked. If the wait runs out, no further fault is injected. The final checks then
 * report a stuck consumer or a missing output, and `check.ts` reports the rest.
 */

import type { Micros } from '../../base/ids.ts';
import { atRisk } from '../../base/mark.ts';
import { microsToMs, msToMicros, secondsToMicros } from '../../base/time.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { catchUpMsOf, usualCatchUpMs } from '../../services/context/machines.ts';
import { isHang } from '../../services/faults/actions.ts';
import { isOfCluster } from '../../services/faults/reach.ts';
import type { Disturbance } from '../../services/observed/disturbance.ts';
import { sustainedUs } from '../../services/recovery/sustained.ts';
import { serviceMakesProgress, serviceRecovers } from '../checks/properties.ts';
import { mayBeUnknown } from '../checks/readers.ts';
import { loadMachine } from '../load/load.ts';
import { hasTime } from '../waits.ts';
import { RecoveryCheck } from './check.ts';
import { type Lapse, Lapses, type Subjects } from './lapses.ts';

/** Longer than the usual timeouts, leases and back-offs. */
export const recoversWithinUs = secondsToMicros(900);
/** A service that is broken shows it only at its next input. This bounds the wait for one. */
const nextInputUs = secondsToMicros(5);
/** Inputs of this age may still be on their way. */
const inFlightUs = secondsToMicros(3);
/** After this time, a consumer that stands still gets no more input. */
const backlogUs = secondsToMicros(25);
/** If only filtered flows have lacked outputs for this long, their filters are asked. */
const beforeFiltersUs = secondsToMicros(20);

interface Wait {
  /** When the last fault ended. */
  readonly endUs: Micros;
  readonly beganUs: Micros;
  /**
   * The time limit counts from here. A wait that begins long after the fault gets the whole time,
   * because the services may have worked until just before it.
   */
  readonly fromUs: Micros;
  /** The services must get past the inputs up to this time. Null until one has come. */
  cutoffUs: Micros | null;
  nextLookUs: Micros;
  /** Since when every lapse is a flow with a filter; null while there are others. */
  onlyFilteredUs: Micros | null;
  lapses: readonly Lapse[];
}

/** Advice about a long wait. `RecoveryCheck` reports a limit that is known to be exceeded. */
export function noteSlowness(
  { machines, findings }: ServiceContext,
  service: string,
  what: string,
  waitedUs: Micros,
): void {
  const message = `the trial waited ${Math.round(waitedUs / 1e6)} s for ${what}`;
  if (waitedUs > msToMicros(service in machines ? catchUpMsOf(machines[service]!) : 0))
    findings.warnings.add('slow-recovery', service, message);
}

export class Recovery {
  readonly check: RecoveryCheck;
  readonly tally = { count: 0, longestMs: 0 };
  /** Whether the faults of the plan wait for recoveries. */
  isPlanned = false;
  /** How long the services may take. With 0, nothing waits for them. */
  withinUs: Micros = 0;
  hasRunOut = false;
  readonly #subjects: Subjects;
  readonly #lapses: Lapses;
  #wait: Wait | null = null;
  /** The end of the last fault from which the services have recovered. */
  #recoveredUs: Micros = -1;
  #hasAskedFilters = false;

  constructor(subjects: Subjects) {
    this.#subjects = subjects;
    this.#lapses = new Lapses(subjects);
    this.check = new RecoveryCheck(subjects.context, this.#lapses);
  }

  /** How long the present wait has lasted; 0 if there is none. */
  get waitedUs(): Micros {
    return this.#wait === null ? 0 : this.#subjects.context.now() - this.#wait.beganUs;
  }

  get holdsLoad(): boolean {
    return this.waitedUs > backlogUs && this.#wait!.lapses.some(({ isBlocked }) => isBlocked);
  }

  /** Call it before the first fault, to learn the roles of the instances. */
  begin(withinUs: Micros, isPlanned: boolean): void {
    this.isPlanned = isPlanned;
    this.withinUs = withinUs;
    this.#lapses.ofInstances(0);
  }

  /** Whether the next fault must wait. */
  isPending(): boolean {
    return this.hasRunOut || (this.#endUs > this.#recoveredUs && this.#waits(inFlightUs, true));
  }

  /** The same for a scripted fault. One that follows another fault soon is meant as a pair. */
  isLongPending(): boolean {
    const { disturbances, now } = this.#subjects.context;
    const longUs = msToMicros(usualCatchUpMs);
    if (this.hasRunOut) return true;
    const isCalm = disturbances(now() - longUs, now()).every(
      ({ kind, fromUs }) => isHang(kind) && fromUs < now() - longUs,
    );
    return (isCalm || this.#wait !== null) && this.#waits(longUs, true);
  }

  /** Whether the load must go on after the last fault. Records can also catch up without it. */
  isPendingAtEnd(): boolean {
    const isNew = this.#endUs > this.#recoveredUs;
    if (this.hasRunOut || !this.#waits(inFlightUs, this.isPlanned && isNew)) return false;
    if (this.isPlanned || !this.#subjects.load.hasEnded) return true;
    if (this.#wait!.lapses.some(({ kind }) => kind !== 'instance')) return true;
    // Instances are waited for after the catch-up, so as not to extend `catchUpWithinMs`.
    this.#wait = null;
    return false;
  }

  /** The instances that have not taken up their role since the last fault. */
  get missingInstances(): Lapse[] {
    const endUs = this.#endUs;
    return this.hasRunOut || this.withinUs === 0 || endUs < 0
      ? []
      : this.#lapses.ofInstances(endUs).filter((one) => !this.#isRelaxed(one));
  }

  /** Whether to wait for an instance that dropped out while the others caught up. */
  lacksInstance(): boolean {
    if (this.hasRunOut) return false;
    const isMissing = this.#wait !== null || this.missingInstances.length > 0;
    return isMissing && this.#waits(inFlightUs, false);
  }

  /** A hang does not end, so the time for recovery counts from its beginning. */
  #endOf({ kind, fromUs, toUs }: Disturbance): Micros {
    return isHang(kind) ? fromUs : toUs;
  }

  get #faults(): Disturbance[] {
    const { disturbances, now } = this.#subjects.context;
    return disturbances(0, now()).sort((a, b) => this.#endOf(a) - this.#endOf(b));
  }

  /** -1 if no fault has ended. */
  get #endUs(): Micros {
    const ends = this.#faults.map((one) => this.#endOf(one));
    return ends.findLast((endUs) => endUs <= this.#subjects.context.now()) ?? -1;
  }

  /** Inputs that are younger than `graceUs` need no progress. */
  #waits(graceUs: Micros, withRecords: boolean): boolean {
    const { context } = this.#subjects;
    const [endUs, nowUs] = [this.#endUs, context.now()];
    if (this.withinUs === 0 || endUs < 0) return false;
    if (this.#wait?.endUs !== endUs)
      this.#wait = {
        endUs,
        beganUs: nowUs,
        fromUs: nowUs - endUs > msToMicros(usualCatchUpMs) ? nowUs : endUs,
        cutoffUs: null,
        nextLookUs: 0,
        onlyFilteredUs: null,
        lapses: [],
      };
    const wait = this.#wait;
    wait.cutoffUs ??= withRecords
      ? this.#cutoffAfter(endUs, nowUs - graceUs)
      : Math.max(endUs, nowUs - graceUs);
    if (wait.cutoffUs === null || nowUs < wait.nextLookUs) return true;
    const last = this.#faults.at(-1)!;
    const deadlineUs = Math.max(this.#endOf(last), wait.fromUs) + this.withinUs;
    // Finding the lapses reads every record, so its interval grows with the wait.
    wait.nextLookUs = Math.min(deadlineUs, nowUs + this.waitedUs / 10);
    // A service may seldom commit or write, so a wait for those does not show that it was slow.
    // A filtered flow might merely lack an input that its filter accepts.
    const slowest = wait.lapses.find(
      ({ kind, lane }) =>
        kind !== 'commit' && kind !== 'destination' && (this.#hasAskedFilters || !lane?.hasFilter),
    );
    const isScripted = graceUs > inFlightUs;
    wait.lapses = this.#look(wait, withRecords, isScripted);
    if (this.#asksFilters(wait, isScripted || nowUs >= deadlineUs)) {
      // The services may still be handling the newest inputs.
      const untilUs = nowUs >= deadlineUs ? nowUs : nowUs - beforeFiltersUs / 2;
      this.#lapses.askFiltersUntil(Math.max(wait.cutoffUs, untilUs));
      wait.lapses = this.#look(wait, withRecords, isScripted);
    }
    this.#noteOverdue(wait, last);
    if (wait.lapses.length > 0 && nowUs < Math.max(deadlineUs, wait.beganUs + backlogUs))
      return true;
    this.hasRunOut = wait.lapses.length > 0;
    if (this.hasRunOut) this.check.ranOut(wait.lapses, last, nowUs - endUs);
    else this.#recovered(wait, withRecords);
    if (!this.hasRunOut && slowest && nowUs - wait.beganUs > backlogUs) {
      const what = `${slowest.name} to work again after a fault`;
      noteSlowness(context, slowest.service, what, nowUs - wait.fromUs);
    }
    return this.hasRunOut;
  }

  /** The wait goes on after a stated limit, to tell a slow service from one that is stuck. */
  #noteOverdue({ lapses, fromUs, endUs }: Wait, last: Disturbance): void {
    if (lapses.length === 0) return;
    const { context } = this.#subjects;
    const { machines, messaging, processes, now } = context;
    // The brokers need an election before any service can work again.
    const clusterUs = last.machines.some((one) => isOfCluster(context, one))
      ? messaging.waitsOf(processes.all[0]!).recoveryUs
      : 0;
    // Progress shows only once it has lasted for a while.
    const sinceUs = Math.max(this.#endOf(last), fromUs) + clusterUs + sustainedUs;
    const isOverdue = ({ service, kind, name, lane }: Lapse): boolean =>
      machines[service]?.catchUpWithinMs !== undefined &&
      !hasTime(context, service, sinceUs) &&
      (this.#hasAskedFilters || !lane?.hasFilter) &&
      !(
        kind === 'partition' &&
        this.#subjects.readers.some(
          (one) => one.partitions.includes(name) && mayBeUnknown(context, one, name),
        )
      );
    // A service may seldom commit or write.
    const checked = lapses.filter(({ kind }) => kind !== 'commit' && kind !== 'destination');
    const overdue = checked.filter(isOverdue);
    // An output or a response may wait for another service, which still has time.
    const isOwn = ({ kind }: Lapse): boolean => kind === 'partition' || kind === 'instance';
    const late = overdue.length === checked.length ? overdue : overdue.filter(isOwn);
    this.check.exceeded(late, last, now() - endUs);
  }

  /** A filter may read what a stub has seen, so it is called only when nothing else is missing. */
  #asksFilters(wait: Wait, isUrgent: boolean): boolean {
    const nowUs = this.#subjects.context.now();
    const filtered = wait.lapses.filter(({ lane }) => lane?.hasFilter);
    const isOnlyFiltered = filtered.length > 0 && filtered.length === wait.lapses.length;
    wait.onlyFilteredUs = isOnlyFiltered ? (wait.onlyFilteredUs ?? nowUs) : null;
    if (filtered.length === 0) return false;
    this.#hasAskedFilters ||= isUrgent || nowUs - (wait.onlyFilteredUs ?? nowUs) > beforeFiltersUs;
    return this.#hasAskedFilters && (isUrgent || isOnlyFiltered);
  }

  #recovered({ endUs, beganUs }: Wait, withRecords: boolean): void {
    const nowUs = this.#subjects.context.now();
    this.#wait = null;
    if (!withRecords || endUs === this.#recoveredUs) return;
    this.#recoveredUs = endUs;
    this.tally.count++;
    const tookMs = nowUs === beganUs ? 0 : Math.round(microsToMs(nowUs - endUs));
    this.tally.longestMs = Math.max(this.tally.longestMs, tookMs);
  }

  /** Null while the first input after the fault is still to come. */
  #cutoffAfter(endUs: Micros, leastUs: Micros): Micros | null {
    const { history, now } = this.#subjects.context;
    const { load } = this.#subjects;
    const sent = history.observed.events.find((one) =>
      one.is === 'request'
        ? one.sentUs > endUs
        : one.is === 'produce' &&
          one.machine === loadMachine &&
          one.atUs > endUs &&
          one.outcome === 'acknowledged',
    );
    const input = sent ?? load.rows.find(({ sentUs }) => sentUs > endUs);
    // The load can need longer than a service to find the brokers again.
    const withinUs = load.pending > 0 ? backlogUs : nextInputUs;
    if (input === undefined && now() - endUs < withinUs) return null;
    return Math.max(input?.atUs ?? endUs, leastUs);
  }

  #look({ endUs, cutoffUs }: Wait, withRecords: boolean, isScripted: boolean): Lapse[] {
    const { isolated } = this.#subjects.context;
    const find = (): Lapse[] => {
      atRisk(serviceRecovers);
      return [
        ...(withRecords ? this.#lapses.ofRecords(cutoffUs!, isScripted) : []),
        ...this.#lapses.ofRoutes(endUs, cutoffUs!),
        ...this.#lapses.ofInstances(endUs),
      ];
    };
    return (isolated(this.check, find) ?? []).filter((one) => !this.#isRelaxed(one));
  }

  #isRelaxed({ service }: Lapse): boolean {
    const { findings } = this.#subjects.context;
    return [serviceRecovers, serviceMakesProgress].some((one) => findings.isRelaxed(one, service));
  }
}

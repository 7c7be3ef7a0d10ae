/**
 * Tracks the fault points of one trial: the source lines at which a service has an external effect,
 * such as a send. It records which were reached, and decides when an `at-point` fault is injected.
 */

import type { Micros } from '../../../base/ids.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import type { ActiveFault } from '../../../harness/faults/kind.ts';
import type { Machine } from '../../../sim/machine.ts';
import type { World } from '../../../sim/world.ts';
import type { Disturbance } from '../../observed/disturbance.ts';
import type { Effect } from '../../observed/effect-kinds.ts';
import type { ServiceProcess } from '../../observed/processes.ts';
import { effectActions } from '../actions.ts';
import { keyOfPoint, type PointFault, type ReachedPoint } from '../point.ts';
import { type Announce, ArmedFault } from './armed.ts';
import { Baseline } from './baseline.ts';
import { EachEffect, type EachEffectFault } from './each-effect.ts';
import { EffectFaults } from './effect-faults.ts';

export type Visit = Pick<ReachedPoint, 'service' | 'point' | 'source'> & {
  readonly server: string;
};

type ArmedAtPoint = ArmedFault & { readonly fault: PointFault; readonly key: string };

/**
 * Settings for a control run: a rerun of a trial that differs from a given time on, for example by
 * injecting no more faults, to show what a failure depends on.
 */
export interface ControlTimes {
  readonly noFaultFromUs?: Micros;
  readonly endsFaultsEarly?: boolean;
  readonly syncsFromUs?: Micros;
}

/**
 * The maximum number of distinct fault points to track. It bounds memory use when every operation
 * of a service is different.
 */
export const mostPoints = 2_000;

const pollUs = 500_000;

export class FaultPoints {
  /**
   * The periods in which injected faults were active. The time that a fault spent waiting for its
   * trigger is left out, because it cannot excuse a service's misbehaviour.
   */
  readonly disturbances: Disturbance[] = [];
  readonly armed: ArmedAtPoint[] = [];
  readonly effects = new EffectFaults(mostPoints);
  readonly baseline = new Baseline();
  /** Set by the runner: whether the services have yet to recover from the last fault. */
  isRecovering: () => boolean = () => false;
  readonly control?: ControlTimes;
  readonly #reached = new Map<string, ReachedPoint>();
  readonly #world: World;
  readonly #times: { readonly chaosUs: Micros };

  constructor(world: World, times: { readonly chaosUs: Micros }, control: ControlTimes = {}) {
    this.control = control;
    this.#world = world;
    this.#times = times;
  }

  /**
   * Whether this run has reached `noFaultFromUs`, the time from which a rerun injects no new
   * faults. Faults that are already active continue.
   */
  get isCutOff(): boolean {
    return this.#world.now >= (this.control?.noFaultFromUs ?? Infinity);
  }

  get reached(): ReachedPoint[] {
    return [...this.#reached.values()];
  }

  /**
   * A message that says why the planned faults tested nothing, so that a pass would be meaningless.
   * Null if a fault took effect, or if none was planned.
   */
  get whyUnchecked(): string | null {
    const { each } = this.effects;
    if (each.some((one) => one.hasMissedWork) && !each.some((one) => one.hasMetWork))
      return 'the faults met no request of a service after it was ready: set startUpMs, or raise the rate of the load';
    if (this.disturbances.length > 0) return null;
    if (this.armed.length === 0) return this.effects.whyUnchecked;
    const { point, hit } = this.armed[0]!.fault;
    const line = point.file === '' ? '' : ` at "${point.code}" in ${point.file}`;
    return `visit ${hit} of the fault point ${point.operation}${line} never came. If that line has changed, run explore again`;
  }

  /**
   * Sets up an `at-point` fault, to be injected when `machine` reaches the fault's source line.
   * Called once for each target machine, but the fault is injected on only one of them.
   */
  arm(fault: PointFault, machine: string, announce?: Announce): ActiveFault {
    const { action, point, forMs } = fault;
    if (this.armed.at(-1)?.fault !== fault) {
      const armed = new ArmedFault(action, point.operation, forMs);
      this.armed.push(Object.assign(armed, { fault, key: keyOfPoint(point) }));
    }
    return this.armed.at(-1)!.on(machine, announce);
  }

  /**
   * Sets up an `at-each-effect` fault, which is injected at each external effect of a service in
   * turn. Called once for each target machine.
   */
  armEach(fault: EachEffectFault, machine: Machine, announce?: Announce): ActiveFault {
    const [world, { effects }] = [this.#world, this];
    if (effects.each.at(-1)?.fault !== fault) {
      const each = new EachEffect(fault, this, () => world.now);
      const poll = (): void => {
        each.poll(Math.max(...effects.each.map(({ turnUs }) => turnUs)), effects.isBlocked(each));
        if (!each.isOver) world.schedule(pollUs, 'next turn of a fault', poll);
      };
      effects.each.push(each);
      world.schedule(pollUs, 'next turn of a fault', poll);
    }
    return effects.each.at(-1)!.on(machine, announce);
  }

  /**
   * Whether the load may slow down: an `at-each-effect` fault is in progress, but none of its
   * injections has just begun or is about to. Only those need the full input rate.
   */
  get isQuiet(): boolean {
    const { each } = this.effects;
    return each.some(({ isOver }) => !isOver) && !each.some(({ isNear }) => isNear);
  }

  /** Whether an `at-effect` fault has been injected and is still active. */
  get isActing(): boolean {
    return this.effects.armed.some(({ actedOn, isOver }) => actedOn !== null && !isOver);
  }

  /**
   * Whether to pause the load because a `final-error` fault, which fails a request and its retries,
   * has lasted long. The pause keeps its backlog no larger than that of other faults.
   */
  get holdsLoad(): boolean {
    const beforeUs = this.#world.now - msToMicros(effectActions['repeated-error'].turnMs);
    return this.effects.each.some(
      ({ current }) => current?.armed.action === 'final-error' && current.sinceUs < beforeUs,
    );
  }

  record({ service, machine, sigtermUs }: ServiceProcess, effect: Effect, place: string): void {
    const { chaosUs } = this.#times;
    const isWork = chaosUs >= 0 && sigtermUs === null;
    this.baseline.add(service, effect, place, isWork ? this.#world.now - chaosUs : null, machine);
  }

  /**
   * Records that a service has reached a fault point, and returns the fault to inject there, if
   * any. `counts` is false during the final shutdown, to leave the visit out of the point's
   * statistics.
   */
  visit(visit: Visit, machine: string, counts: boolean): ArmedAtPoint | undefined {
    const key = keyOfPoint(visit.point);
    this.#count(visit.service + key, visit, counts);
    return this.armed.find((armed, index) => {
      const { follows, hit } = armed.fault;
      if (armed.isOver || armed.key !== key || !armed.machines.has(machine)) return false;
      if (armed.actedOn !== null) return armed.repeats;
      const previous = follows === undefined ? undefined : this.armed[index - 1]?.actedOn;
      if (previous === null || (follows === 'on-its-machine' && (previous ?? machine) !== machine))
        return false;
      return ++armed.hits === hit;
    });
  }

  /** Records that a fault is being injected now, and schedules its end after `forMs`. */
  act(
    armed: ArmedFault | ArmedAtPoint,
    forMs: number,
    what: Omit<Disturbance, 'fromUs' | 'toUs'>,
  ): void {
    const world = this.#world;
    const disturbance = { ...what, fromUs: world.now, toUs: world.now + msToMicros(forMs) };
    this.disturbances.push(disturbance);
    armed.atEnd.push(() => {
      disturbance.toUs = world.now;
    });
    if (armed.actedOn !== null) return;
    armed.actedOn = what.machines[0]!;
    for (const reached of this.#reached.values()) reached.hits = 0;
    armed.actedUs = armed.beganUs = world.now;
    const announceEnd = armed.announcers.get(armed.actedOn)?.(forMs, armed.action);
    if (announceEnd) armed.atEnd.push(announceEnd);
    world.note('fault at point', `${armed.action} at ${armed.operation} on ${armed.actedOn}`);
    world.schedule(Math.ceil(msToMicros(forMs)), 'end of fault at point', () => armed.end());
  }

  /** Polls `isDone`, and ends the fault early once it returns true. */
  endWhen(armed: ArmedFault, isDone: () => boolean): void {
    this.when(armed, isDone, () => armed.end());
  }

  /** Polls `isTime`, and calls `act` once it returns true, unless the fault has ended by then. */
  when(armed: ArmedFault, isTime: () => boolean, act: () => void): void {
    this.after(microsToMs(pollUs), () => {
      if (armed.isOver) return;
      if (isTime()) act();
      else this.when(armed, isTime, act);
    });
  }

  after(ms: number, act: () => void): void {
    this.#world.schedule(msToMicros(ms), 'end of fault at point', act);
  }

  /**
   * Makes the end time of a recorded fault period (`disturbance`) dynamic, for an impact that
   * outlasts the fault, such as a request that still hangs. `toUs` must return the current time
   * while the impact lasts, and its end time afterwards.
   */
  prolong(disturbance: Disturbance, toUs: () => Micros): void {
    this.disturbances[this.disturbances.indexOf(disturbance)] = {
      ...disturbance,
      get toUs() {
        return toUs();
      },
    };
  }

  #count(key: string, { server, ...visit }: Visit, counts: boolean): void {
    if (!this.#reached.has(key) && this.#reached.size < mostPoints)
      this.#reached.set(key, { ...visit, servers: [], hits: 0, firstMs: 0, lastMs: 0 });
    const [reached, { chaosUs }] = [this.#reached.get(key), this.#times];
    if (reached === undefined || chaosUs < 0 || !counts) return;
    if (!reached.servers.includes(server)) reached.servers.push(server);
    reached.lastMs = Math.ceil(microsToMs(this.#world.now - chaosUs));
    if (reached.hits++ === 0) reached.firstMs = reached.lastMs;
  }
}

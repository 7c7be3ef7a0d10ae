/** The fault points of one trial: which were reached, and which `at-point` fault is due. */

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

/** The settings that make a control run differ from its trial, from a given time on. */
export interface ControlTimes {
  readonly noFaultFromUs?: Micros;
  readonly endsFaultsEarly?: boolean;
  readonly syncsFromUs?: Micros;
}

/** Bounds the memory of a service whose operations all differ. */
export const mostPoints = 2_000;

const pollUs = 500_000;

export class FaultPoints {
  /** When the faults acted. A fault that only waited for its effect excuses nothing. */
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

  /** Whether a control run is past `noFaultFromUs`. No new fault starts; active faults continue. */
  get isCutOff(): boolean {
    return this.#world.now >= (this.control?.noFaultFromUs ?? Infinity);
  }

  get reached(): ReachedPoint[] {
    return [...this.#reached.values()];
  }

  /** Why a pass would mean nothing; null if a fault has acted, or there is none. */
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

  /** Called once for each target machine. The fault acts on only one of them. */
  arm(fault: PointFault, machine: string, announce?: Announce): ActiveFault {
    const { action, point, forMs } = fault;
    if (this.armed.at(-1)?.fault !== fault) {
      const armed = new ArmedFault(action, point.operation, forMs);
      this.armed.push(Object.assign(armed, { fault, key: keyOfPoint(point) }));
    }
    return this.armed.at(-1)!.on(machine, announce);
  }

  /** Called once for each target machine. */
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

  /** Whether the load may slow down. It needs its full rate only around the turns of a fault. */
  get isQuiet(): boolean {
    const { each } = this.effects;
    return each.some(({ isOver }) => !isOver) && !each.some(({ isNear }) => isNear);
  }

  /** Whether an `at-effect` fault has acted, and has not ended. */
  get isActing(): boolean {
    return this.effects.armed.some(({ actedOn, isOver }) => actedOn !== null && !isOver);
  }

  /** Whether to pause the load, so a long `final-error` leaves no larger backlog than others. */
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

  /** Returns the fault that is due. `counts` is false during the final shutdown. */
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

  /** Records that a fault acts now, and ends it after `forMs`. */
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

  /** Ends a fault before its `forMs`. */
  endWhen(armed: ArmedFault, isDone: () => boolean): void {
    this.when(armed, isDone, () => armed.end());
  }

  /** Calls `act` as soon as `isTime` holds, unless the fault has ended before. */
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

  /** Lets a disturbance outlast its fault. `toUs` must return the current time until it ends. */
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

/**
 * An `at-each-effect` fault. It injects each of its actions at each effect of one service, one at a
 * time, in the order in which the effects occur. Each injection is a "turn". The fault ends when no
 * turn is left. With `afterRecovery`, the services must work again between two turns.
 */

import * as z from 'zod';
import type { Micros } from '../../../base/ids.ts';
import { msToMicros, secondsToMicros } from '../../../base/time.ts';
import type { ActiveFault, Turn } from '../../../harness/faults/kind.ts';
import type { Machine } from '../../../sim/machine.ts';
import { type EffectAction, infoOf, isHang } from '../actions.ts';
import { needsWork, partsOf } from '../table.ts';
import { type Announce, ArmedFault } from './armed.ts';
import { type KnownEffect, knownEffectSchema, mostKnownEffects } from './baseline.ts';
import {
  effectFaultFields,
  isDueAt,
  isStartUpRead,
  repeatsAt,
  type Seen,
} from './effect-faults.ts';
import type { FaultPoints } from './fault-points.ts';

export const eachEffectFields = {
  /** The actions to inject. Each repetition of an action in the list selects its next error. */
  actions: effectFaultFields.actions,
  /** Limits the fault to one effect, named as in reports. */
  operation: effectFaultFields.operation,
  /** Selects the errors to inject, and the pause between two injections. */
  choice: effectFaultFields.choice,
  /** Whether it restarts the service to reach the effects that a process has only once. */
  once: z.boolean().default(false),
  /** If true, each action is injected at only one of the reads that occur only at start-up. */
  samplesStartUp: z.boolean().optional(),
  /** The effects that the service has without faults. It waits for each of them. */
  effects: z.array(knownEffectSchema).max(mostKnownEffects).optional(),
};

export type EachEffectFault = z.output<z.ZodObject<typeof eachEffectFields>> & {
  readonly afterRecovery?: boolean | undefined;
};

interface Try {
  readonly armed: ArmedFault;
  /** Null for a restart. */
  readonly seen: Seen | null;
  readonly nth: number;
  readonly sinceUs: Micros;
  readonly isAtStartUp?: boolean;
}

/** How long to wait for an effect or a response. It exceeds the usual auto-commit interval. */
const patienceUs = secondsToMicros(6);
/** A service that has no effect for this long is stuck, or out of input. */
const silenceUs = secondsToMicros(90);
/** A gap between two effects counts as working time only up to this length. */
const longestGapUs = secondsToMicros(1.5);
const nearUs = secondsToMicros(1);
/** The time allowed for a restart: a session timeout of 45 s, plus the next process's start-up. */
const returnsWithinUs = secondsToMicros(75);
const mostRestarts = 12;
const mostMisses = 3;
const mostHoldMs = 65_000;

export class EachEffect {
  readonly fault: EachEffectFault;
  readonly tries: Try[] = [];
  isOver = false;
  /** After the fault ended, a ready service repeated an effect that still lacked a turn. */
  hasMissedWork = false;
  /** The services have not been seen to work since this fault last acted. */
  awaitsRecovery = false;
  /** Hangs come after all other turns, because a restart would end them. */
  #isAtHangs = false;
  readonly #known = new Map<Seen, KnownEffect>();
  /** The time since which all instances have been ready and no turn has been under way. */
  #readyUs: Micros | null = null;
  readonly #points: FaultPoints;
  readonly #machines = new Map<string, { machine: Machine; announce: Announce }>();
  readonly #now: () => Micros;
  /** How long the service has worked: in all, and since the last turn. */
  #workedUs = 0;
  #calmUs = 0;
  /** When a turn of any service was last under way. A `final-error` can outlast `silenceUs`. */
  #busyUs: Micros = 0;
  #visitUs: Micros;
  readonly #startUs: Micros;

  constructor(fault: EachEffectFault, points: FaultPoints, now: () => Micros) {
    this.fault = fault;
    this.#points = points;
    this.#now = now;
    this.#startUs = this.#visitUs = now();
  }

  /** Called once for each target machine. */
  on(machine: Machine, announce: Announce): ActiveFault {
    this.#machines.set(machine.name, { machine, announce });
    for (const one of this.fault.effects ?? []) {
      const seen = this.#points.effects.expect(machine.name, one);
      if (seen === undefined) continue;
      this.#known.set(seen, one);
      seen.isKnownWork = one.isWork === true;
    }
    const turns = (): Turn[] =>
      this.tries.flatMap(({ armed: { actedOn, actedUs, beganUs, action, operation }, seen }) =>
        actedOn === null
          ? []
          : {
              atUs: actedUs,
              beganUs: beganUs!,
              machine: actedOn,
              effect: { [action]: 1 },
              ...(seen && { operation }),
              ...(this.fault.afterRecovery !== undefined && { mixPart: partsOf(action)[0] }),
            },
      );
    return { end: () => this.#end(), effect: () => ({}), turns };
  }

  /** The turn that has not ended. */
  get current(): Try | undefined {
    const last = this.tries.at(-1);
    return last?.armed.isOver === false ? last : undefined;
  }

  get hasMetWork(): boolean {
    return this.tries.some(
      ({ armed, seen, isAtStartUp }) =>
        armed.actedOn !== null && !isAtStartUp && (this.fault.once || seen!.isRepeated),
    );
  }

  /** When the last turn began. Before the first turn, when the fault began. */
  get turnUs(): Micros {
    return this.tries.at(-1)?.sinceUs ?? this.#startUs;
  }

  /** Whether a turn has just begun or is about to, so that the load should run at its full rate. */
  get isNear(): boolean {
    const nowUs = this.#now();
    if (this.isOver) return false;
    if (nowUs - this.turnUs < nearUs || this.#awaitsKnown) return true;
    if (this.#points.effects.awaitsRecovery) return false;
    const isWorking = nowUs - this.#visitUs < longestGapUs && this.current === undefined;
    return (
      isWorking && this.#calmUs < 2 * nearUs && this.#pending().some(({ isSteady }) => isSteady)
    );
  }

  /** Returns the fault that is due. `isBlocked`: a fault on another service is in effect. */
  visit(
    machine: string,
    seen: Seen,
    isBlocked: boolean,
    isStarting = false,
  ): ArmedFault | undefined {
    if (!this.#machines.has(machine)) return undefined;
    if (this.isOver) {
      this.hasMissedWork ||= seen.isSteady && this.#nextAt(seen) >= 0;
      return undefined;
    }
    const [nowUs, { current, fault }] = [this.#now(), this];
    if (seen.isSteady && !isStarting) {
      const gapUs = Math.min(nowUs - this.#visitUs, longestGapUs);
      this.#visitUs = nowUs;
      this.#workedUs += gapUs;
      if (current === undefined && !isBlocked) this.#calmUs += gapUs;
    }
    if (current !== undefined) {
      const { armed } = current;
      const isDue =
        armed.actedOn === null ? current.seen === seen : repeatsAt(armed, current.seen, seen);
      return isDue ? armed : undefined;
    }
    // Only regular work waits for recovery: start-up and error-path effects occur only during it.
    const isWork = !isStarting && (fault.effects ? seen.isKnownWork : seen.isSteady || !fault.once);
    if (isWork && this.#points.effects.awaitsRecovery) return undefined;
    const nth = this.#nextAt(seen);
    // Pause between turns, so that the next fault does not hit the retry of a failed request.
    const isSoon = seen.isSteady && this.#calmUs < msToMicros(200 + (fault.choice % 300));
    if (nth < 0 || isBlocked || isSoon || !((seen.isRepeated && !isStarting) || fault.once))
      return undefined;
    const action = fault.actions[nth]!;
    if (needsWork(action) && this.#points.effects.isRestarting(machine)) return undefined;
    const { holds, turnMs } = infoOf(action);
    const forMs = holds ? this.#holdMs(action) : turnMs;
    const armed = new ArmedFault(action, seen.operation, forMs);
    armed.variant =
      Math.floor(fault.choice / 1_000) +
      fault.actions.slice(0, nth).filter((one) => one === action).length;
    this.#begin(armed, seen, nth, isStarting);
    return armed;
  }

  /** Handles the fault's timeouts. `turnUs` is when a turn last began on any service. */
  poll(turnUs: Micros, isBlocked: boolean): void {
    const [nowUs, { current, fault, tries }] = [this.#now(), this];
    // A request whose connection has closed gets no response to act on.
    if (current?.armed.actedOn === null && nowUs - current.sinceUs > patienceUs)
      current.armed.end();
    const isRestarting = [...this.#machines.keys()].some((one) =>
      this.#points.effects.isRestarting(one),
    );
    if (isBlocked || this.current !== undefined) this.#busyUs = nowUs;
    const isBusy = this.isOver || this.current !== undefined || isBlocked;
    if (!isBusy && this.#isRecovering()) return;
    const { control, effects, isCutOff } = this.#points;
    const hasActed = (this.current?.armed.actedOn ?? null) !== null;
    if (isCutOff && control?.endsFaultsEarly && !hasActed && !effects.awaitsRecovery) {
      this.#end();
      return;
    }
    this.#readyUs = isBusy || isRestarting ? null : (this.#readyUs ?? nowUs);
    if (isBusy || this.#awaitsKnown) return;
    // Wait for a restarting instance. The work of the others does not show that it has started.
    if (fault.once && isRestarting && nowUs - this.turnUs < returnsWithinUs) return;
    const isLong = fault.afterRecovery || fault.actions.includes('final-error');
    const silentFromUs = Math.max(turnUs, isLong ? this.#busyUs : 0);
    if (nowUs - silentFromUs > silenceUs) {
      this.#finish();
      return;
    }
    const pending = this.#pending();
    const waitUs = pending.some(({ isSteady }) => isSteady) ? patienceUs : nearUs;
    if (this.#calmUs < waitUs || this.#workedUs < patienceUs) return;
    const restarts = tries.filter(({ seen }) => seen === null).length;
    // The first restart shows the effects of a shutdown.
    const isWorthIt = restarts === 0 || (pending.length > 0 && tries.at(-1)!.seen !== null);
    if (fault.once && isWorthIt && restarts < mostRestarts && !this.#isAtHangs && !isCutOff)
      this.#restart(restarts);
    else this.#finish();
  }

  /** Whether the services still recover. That time does not count for this fault's timeouts. */
  #isRecovering(): boolean {
    if (!this.#points.effects.awaitsRecovery) return false;
    this.awaitsRecovery &&= this.#points.isRecovering();
    this.#busyUs = this.#now();
    this.#readyUs = null;
    this.#calmUs = 0;
    return true;
  }

  /** Moves on to the hang actions, or ends the fault if no hang is left. */
  #finish(): void {
    const wasAtHangs = this.#isAtHangs;
    this.#isAtHangs = true;
    this.#calmUs = 0;
    this.#busyUs = this.#readyUs = this.#now();
    if (wasAtHangs || this.#pending().length === 0) this.#end();
  }

  /** How long to hold a write: longer than the service's commit interval, up to `mostHoldMs`. */
  #holdMs(action: EffectAction): number {
    const commit = this.fault.effects?.find(({ effect }) => effect === 'offset-commit');
    return Math.min(mostHoldMs, Math.max(infoOf(action).forMs(0), (commit?.withinMs ?? 0) + 1_000));
  }

  /** Whether a baseline effect still needs a turn, and is still expected to occur. */
  get #awaitsKnown(): boolean {
    if (this.#readyUs === null) return false;
    const waitedUs = this.#now() - this.#readyUs;
    return [...this.#known].some(
      ([seen, { withinMs, isSingle }]) =>
        waitedUs < 2 * msToMicros(withinMs) &&
        !(isSingle && seen.by.size > 0) &&
        this.#nextAt(seen) >= 0,
    );
  }

  #restart(nth: number): void {
    const running = [...this.#machines.values()].filter(
      ({ machine }) => machine.state === 'running',
    );
    const { machine } = running[nth % running.length] ?? {};
    if (machine === undefined) return;
    const armed = new ArmedFault('sigterm', 'a restart', undefined);
    this.#begin(armed, null, 0);
    this.#points.act(armed, 0, { kind: 'restart', machines: [machine.name] });
    armed.end();
    machine.stop();
  }

  #begin(armed: ArmedFault, seen: Seen | null, nth: number, isAtStartUp = false): void {
    for (const [name, { announce }] of this.#machines) armed.on(name, announce);
    this.tries.push({ armed, seen, nth, sinceUs: this.#now(), isAtStartUp });
    this.awaitsRecovery = this.fault.afterRecovery === true;
    this.#readyUs = null;
    this.#calmUs = 0;
  }

  /** The index of the first action still to be injected at this effect; -1 if there is none. */
  #nextAt(seen: Seen): number {
    const { actions, operation = seen.operation } = this.fault;
    if (operation !== seen.operation) return -1;
    return actions.findIndex((action, nth) => {
      const own = this.tries.filter((one) => one.seen === seen && one.nth === nth);
      return (
        (this.isOver || isHang(action) === this.#isAtHangs) &&
        isDueAt(action, seen) &&
        this.#isInSample(seen, nth) &&
        own.length < mostMisses &&
        own.every(({ armed }) => armed.actedOn === null)
      );
    });
  }

  #isInSample(seen: Seen, nth: number): boolean {
    if (!this.fault.samplesStartUp || !isStartUpRead(seen)) return true;
    const reads = this.#points.effects.seenOn([...this.#machines.keys()]).filter(isStartUpRead);
    return reads[(this.fault.choice + nth) % reads.length] === seen;
  }

  #pending(): Seen[] {
    return this.#points.effects
      .seenOn([...this.#machines.keys()])
      .filter((seen) => (seen.isRepeated || this.fault.once) && this.#nextAt(seen) >= 0);
  }

  #end(): void {
    this.isOver = true;
    this.current?.armed.end();
  }
}

/**
 * An `at-each-effect` fault. It injects each of its actions at each external effect (request or
 * file operation) of one service, one at a time, in the order in which the effects occur. Each
 * injection is a "turn". The fault ends when no turn is left. With `afterRecovery`, the services
 * must work again between two turns.
 */

import * as z from 'zod';
import type { Micros } from '../../../base/ids.ts';
import { msToMicros, secondsToMicros } from '../../../base/time.ts';
import type { ActiveFault, Turn } from '../../../harness/faults/kind.ts';
import type { Machine } from '../../../sim/machine.ts';
import { type EffectAction, infoOf, isHang } from '../actions.ts';
import { needsWork, partsOf } from '../table.ts';
import { type Announce, ArmedFault } from './armed.ts';
import { isPlainWork, type KnownEffect, knownEffectSchema, mostKnownEffects } from './baseline.ts';
import {
  effectFaultFields,
  isDueAt,
  isStartUpRead,
  repeatsAt,
  type Seen,
} from './effect-faults.ts';
import type { FaultPoints } from './fault-points.ts';

export const eachEffectFields = {
  /**
   * The actions to inject. An action that is listed several times injects another error each time.
   */
  actions: effectFaultFields.actions,
  /** Limits the fault to one operation, named as in reports, such as `Produce payments`. */
  operation: effectFaultFields.operation,
  /** A number that determines which errors are injected, and the pause between two injections. */
  choice: effectFaultFields.choice,
  /**
   * If true, the fault also restarts the service, to reach the operations that a process performs
   * only once, at start-up or shutdown.
   */
  once: z.boolean().default(false),
  /** If true, each action is injected at only one of the service's start-up reads, not at each. */
  samplesStartUp: z.boolean().optional(),
  /** The actions that are left out at the frequent operations in `effects` that have one path. */
  skipsAtWork: effectFaultFields.actions.optional(),
  /**
   * The operations that the service performs in a run without faults. The fault waits for each of
   * them to occur.
   */
  effects: z.array(knownEffectSchema).max(mostKnownEffects).optional(),
};

export type EachEffectFault = z.output<z.ZodObject<typeof eachEffectFields>> & {
  readonly afterRecovery?: boolean | undefined;
};

interface Try {
  readonly armed: ArmedFault;
  /** The operation at which the fault is injected. Null if this entry only restarts the service. */
  readonly seen: Seen | null;
  readonly nth: number;
  readonly sinceUs: Micros;
  readonly isAtStartUp?: boolean;
}

/** How long to wait for a request or a response. It exceeds the usual auto-commit interval. */
const patienceUs = secondsToMicros(6);
/** After this long without an injection, assume that the service is stuck or out of input. */
const silenceUs = secondsToMicros(90);
/** The most that a gap between two requests adds to the time that a service counts as working. */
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
  /**
   * Whether the fault ended too early: afterwards, a ready service kept repeating an operation at
   * which some action had not been injected.
   */
  hasMissedWork = false;
  /** Whether the services have yet to be seen working again since this fault's last injection. */
  awaitsRecovery = false;
  /**
   * Whether the fault has moved on to the actions that make a request hang. They come last, because
   * a restart for another action would end the hang.
   */
  #isAtHangs = false;
  readonly #known = new Map<Seen, KnownEffect>();
  readonly #plainWork = new Set<Seen>();
  /** Since when all instances have been ready and no injection has been active; otherwise null. */
  #readyUs: Micros | null = null;
  readonly #points: FaultPoints;
  readonly #machines = new Map<string, { machine: Machine; announce: Announce }>();
  readonly #now: () => Micros;
  /** How long the service has been working: in total, and since the last injection (`#calmUs`). */
  #workedUs = 0;
  #calmUs = 0;
  /**
   * When an injection was last active on any service. The `silenceUs` timeout can count from here,
   * because a `final-error` can last longer than that timeout.
   */
  #busyUs: Micros = 0;
  #visitUs: Micros;
  readonly #startUs: Micros;

  constructor(fault: EachEffectFault, points: FaultPoints, now: () => Micros) {
    this.fault = fault;
    this.#points = points;
    this.#now = now;
    this.#startUs = this.#visitUs = now();
  }

  /** Adds `machine` to the fault's targets, and returns the handle of the fault on that machine. */
  on(machine: Machine, announce: Announce): ActiveFault {
    this.#machines.set(machine.name, { machine, announce });
    for (const one of this.fault.effects ?? []) {
      const seen = this.#points.effects.expect(machine.name, one);
      if (seen === undefined) continue;
      this.#known.set(seen, one);
      seen.isKnownWork = one.isWork === true;
      if (isPlainWork(one, this.fault.effects!)) this.#plainWork.add(seen);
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

  /** The injection that is in progress, if any. */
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

  /** When the latest injection began or, before the first one, when the fault began. */
  get turnUs(): Micros {
    return this.tries.at(-1)?.sinceUs ?? this.#startUs;
  }

  /**
   * Whether an injection has just begun or is about to, so that the load should run at full rate.
   */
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

  /**
   * Called when the service on `machine` performs the operation `seen`. Returns the fault to inject
   * there, if any. `isBlocked` prevents a new injection, as while another service has one.
   */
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
    // Only injections into regular work wait until the services have recovered. Start-up and error
    // handling cannot wait, because their operations occur only during a recovery.
    const isWork = !isStarting && (fault.effects ? seen.isKnownWork : seen.isSteady || !fault.once);
    if (isWork && this.#points.effects.awaitsRecovery) return undefined;
    const nth = this.#nextAt(seen);
    // Pause between injections, so that the next one does not hit the retry of a failed request.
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

  /**
   * Called periodically to handle the fault's timeouts: it drops an injection that is stuck,
   * restarts the service, or ends the fault. `turnUs` is when any service's last injection began.
   */
  poll(turnUs: Micros, isBlocked: boolean): void {
    const [nowUs, { current, fault, tries }] = [this.#now(), this];
    // Drop a fault that has not acted in time. It may wait for a response on a closed connection.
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
    // Wait until a restarting instance is ready. Requests from the other instances do not show that
    // it has started.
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
    // Always restart once, to discover the operations of a shutdown. Restart again only if
    // injections remain, and the previous restart led to one.
    const isWorthIt = restarts === 0 || (pending.length > 0 && tries.at(-1)!.seen !== null);
    if (fault.once && isWorthIt && restarts < mostRestarts && !this.#isAtHangs && !isCutOff)
      this.#restart(restarts);
    else this.#finish();
  }

  /**
   * Whether the services are still recovering from an injection. If so, resets this fault's
   * timeouts, so that the recovery time does not count towards them.
   */
  #isRecovering(): boolean {
    if (!this.#points.effects.awaitsRecovery) return false;
    this.awaitsRecovery &&= this.#points.isRecovering();
    this.#busyUs = this.#now();
    this.#readyUs = null;
    this.#calmUs = 0;
    return true;
  }

  /**
   * Moves on to the actions that make a request hang, or ends the fault if none of them is left.
   */
  #finish(): void {
    const wasAtHangs = this.#isAtHangs;
    this.#isAtHangs = true;
    this.#calmUs = 0;
    this.#busyUs = this.#readyUs = this.#now();
    if (wasAtHangs || this.#pending().length === 0) this.#end();
  }

  /**
   * How long to delay or fail a write: longer than the service's offset commit interval, but at
   * most `mostHoldMs`.
   */
  #holdMs(action: EffectAction): number {
    const commit = this.fault.effects?.find(({ effect }) => effect === 'offset-commit');
    return Math.min(mostHoldMs, Math.max(infoOf(action).forMs(0), (commit?.withinMs ?? 0) + 1_000));
  }

  /**
   * Whether to keep waiting for an operation that is known from the run without faults: an action
   * is still to be injected there, and the operation can still be expected to occur.
   */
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

  /** The index of the first action still to be injected at the operation `seen`; -1 if none. */
  #nextAt(seen: Seen): number {
    const { actions, operation = seen.operation } = this.fault;
    if (operation !== seen.operation) return -1;
    return actions.findIndex((action, nth) => {
      const own = this.tries.filter((one) => one.seen === seen && one.nth === nth);
      return (
        (this.isOver || isHang(action) === this.#isAtHangs) &&
        isDueAt(action, seen) &&
        this.#isInSample(seen, nth) &&
        !(this.#plainWork.has(seen) && this.fault.skipsAtWork?.includes(action)) &&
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

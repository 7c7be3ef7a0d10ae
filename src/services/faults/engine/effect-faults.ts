/**
 * The `at-effect` faults of one trial. Each fault chooses among the effects that its service has
 * repeated so far, so a plan needs to know nothing of the code. Effects are distinguished by source
 * line only if the plan lists their lines. A trial with that kind of plan is always instrumented.
 */

import * as z from 'zod';
import type { Micros } from '../../../base/ids.ts';
import { secondsToMicros } from '../../../base/time.ts';
import type { ActiveFault } from '../../../harness/faults/kind.ts';
import type { Effect } from '../../observed/effect-kinds.ts';
import { onlyReads } from '../../observed/effect-kinds.ts';
import { appliesTo, type EffectAction, effectActions, infoOf } from '../actions.ts';
import { pointFaultFields } from '../point.ts';
import { isInTable, needsWork, tableActions } from '../table.ts';
import { type Announce, ArmedFault } from './armed.ts';
import type { KnownEffect } from './baseline.ts';
import type { EachEffect } from './each-effect.ts';
import { withoutChain } from './locate.ts';

export const effectFaultFields = {
  /** The first action that applies to the effect is carried out. */
  actions: z
    .array(z.enum(Object.keys(effectActions) as EffectAction[]))
    .min(1)
    .max(20),
  /** An effect as reports name it, such as `Produce payments`. */
  operation: z.string().min(1).max(300).optional(),
  /** Selects the error, and the effect if there is no `operation`. */
  choice: z.int().min(0).max(1_000_000).default(0),
  hit: pointFaultFields.hit,
  forMs: pointFaultFields.forMs,
};

export type EffectFault = z.output<z.ZodObject<typeof effectFaultFields>>;

/** An effect of a service, and the faults that were injected at it in one trial. */
export interface EffectCoverage {
  readonly service: string;
  readonly operation: string;
  /** The code path, if the operation has several. Unset for the most frequent path. */
  readonly place?: string;
  readonly faults: readonly string[];
  /** The faults that the first ten seeds inject here. Missing in results of earlier releases. */
  readonly applicable?: readonly string[];
  /** True for a start-up read. The first ten seeds inject faults at a sample of start-up reads. */
  readonly isSampled?: boolean;
}

interface Actor {
  readonly service: string;
  readonly machine: string;
  /** Still starting, in real time. Its retries depend on the host and must not affect the seed. */
  readonly isStartingInRealTime?: boolean;
  readonly isReady?: boolean;
  /** The session timeout of the process; null if it is in no consumer group. */
  readonly sessionMs?: number | null;
  /** Turns wait while true: no service can complete a record if every delivery meets a crash. */
  readonly isNearDeliveryLimit?: boolean;
  readonly sigtermUs?: Micros | null;
  readonly end?: object | null;
}

export interface Seen extends Effect {
  readonly service: string;
  readonly place?: string | undefined;
  /** How often each process has had the effect. A single occurrence counts as start-up. */
  readonly by: Map<Actor, number>;
  isRepeated: boolean;
  /** A process has repeated the effect often enough to show that the service is at work. */
  isSteady: boolean;
  /** Whether it repeats without faults, if that is known. `isRepeated` also counts retries. */
  isKnownWork?: boolean;
  /** Whether the effect has occurred after a process became ready. */
  isAfterStartUp?: boolean;
}

/**
 * Whether this read occurs only at start-up. These reads are sampled, because a framework makes
 * dozens, and a fault at each would cost another restart.
 */
export const isStartUpRead = (seen: Seen): boolean =>
  onlyReads(seen) &&
  seen.by.size > 0 &&
  !(seen.isAfterStartUp || seen.isRepeated || seen.isKnownWork);

/** Whether the first ten seeds inject this action at this effect. */
export const isDueAt = (action: EffectAction, seen: Seen): boolean =>
  isInTable(action, seen) &&
  (!needsWork(action) || (seen.isKnownWork ?? seen.isRepeated)) &&
  (infoOf(action).holds?.second !== 'rebalance' ||
    [...seen.by.keys()].some(({ sessionMs }) => sessionMs !== null) ||
    seen.by.size === 0);

/**
 * Whether a fault that was injected at the effect `first` is injected again at `seen`.
 * `crash-twice` matches by operation, because the restarted process may write from another line.
 */
export const repeatsAt = (armed: ArmedFault, first: Seen | null, seen: Seen): boolean =>
  armed.action === 'crash-twice'
    ? armed.operation === seen.operation
    : armed.repeats && first === seen;

interface ArmedAtEffect extends ArmedFault {
  readonly fault: EffectFault;
  chosen?: { readonly seen: Seen; readonly atUs: Micros };
}

/**
 * How long a fault waits for its chosen effect before it takes the next effect to occur. This
 * exceeds the usual auto-commit interval.
 */
const patienceUs = secondsToMicros(6);

const keyOf = (service: string, { effect, operation }: Effect, place = ''): string =>
  `${service} ${effect} ${operation} ${place}`;

export class EffectFaults {
  readonly armed: ArmedAtEffect[] = [];
  readonly each: EachEffect[] = [];
  readonly #seen = new Map<string, Seen>();
  readonly #latest = new Map<string, Actor>();
  /** The services that have had a ready process. A timer-driven producer is never ready. */
  readonly #ready = new Set<string>();
  readonly #mostEffects: number;

  constructor(mostEffects: number) {
    this.#mostEffects = mostEffects;
  }

  get coverage(): EffectCoverage[] {
    return this.coverageWithout([]);
  }

  /** `without` names the parts of the mix that the scenario leaves out. */
  coverageWithout(without: readonly string[] | undefined): EffectCoverage[] {
    const acted = [
      ...this.armed.map((armed) => ({ armed, seen: armed.chosen?.seen })),
      ...this.each.flatMap(({ tries }) => tries),
    ].filter(({ armed }) => armed.actedOn !== null);
    return [...this.#seen.values()].map((seen) => {
      const faults = acted.filter((one) => one.seen === seen).map(({ armed }) => armed.action);
      const isSampled = isStartUpRead(seen);
      return {
        service: seen.service,
        operation: seen.operation,
        ...(seen.place && { place: seen.place }),
        faults,
        applicable: tableActions(without).filter(
          (action) => isDueAt(action, seen) && (!isSampled || faults.includes(action)),
        ),
        ...(isSampled && { isSampled }),
      };
    });
  }

  started(actor: Actor): void {
    this.#latest.set(actor.machine, actor);
  }

  /** Whether the machine is down, or its process is stopping or not yet ready. */
  isRestarting(machine: string): boolean {
    const actor = this.#latest.get(machine);
    return (
      actor !== undefined && (Boolean(actor.end ?? actor.sigtermUs) || this.#isStarting(actor))
    );
  }

  /** Adds an effect of the baseline, which the service on `machine` may not have had yet. */
  expect(machine: string, { effect, operation, place }: KnownEffect): Seen | undefined {
    const actor = this.#latest.get(machine);
    return actor && this.#seenAs(actor.service, { effect, operation }, place);
  }

  seenOn(machines: readonly string[]): Seen[] {
    return [...this.#seen.values()].filter(({ by }) =>
      [...by.keys()].some(({ machine }) => machines.includes(machine)),
    );
  }

  /** Why the trial is inconclusive if no fault has acted: the named operation was never hit. */
  get whyUnchecked(): string | null {
    const named = this.armed.find(({ fault }) => fault.operation !== undefined)?.fault;
    if (named === undefined) return null;
    const known = this.coverage.slice(0, 20).map(({ operation }) => operation);
    return `at-effect never injected ${named.actions[0]} at "${named.operation}". The effects were: ${known.join(', ') || 'none'}`;
  }

  /** Called once for each target machine. */
  arm(fault: EffectFault, machine: string, announce?: Announce): ActiveFault {
    const { actions, forMs, choice } = fault;
    if (this.armed.at(-1)?.fault !== fault) {
      // The low digits select the effect.
      const variant = Math.floor(choice / 1_000);
      this.armed.push(Object.assign(new ArmedFault(actions[0]!, '', forMs), { fault, variant }));
    }
    const armed = this.armed.at(-1)!;
    return {
      ...armed.on(machine, announce),
      acted: () =>
        armed.actedOn
          ? { atUs: armed.actedUs, beganUs: armed.beganUs!, operation: armed.operation }
          : null,
    };
  }

  /** Returns the fault that is due. It stays due until it has acted. */
  visit(actor: Actor, effect: Effect, nowUs: Micros, place = ''): ArmedFault | undefined {
    const seen = this.#note(actor, effect, place);
    for (const one of this.each) {
      const isBlocked = this.isBlocked(one) || actor.isNearDeliveryLimit === true;
      const due = one.visit(actor.machine, seen, isBlocked, this.#isStarting(actor));
      if (due !== undefined) return due;
    }
    return this.armed.find((armed) => {
      if (armed.isOver || !armed.machines.has(actor.machine)) return false;
      if (armed.actedOn !== null) return repeatsAt(armed, armed.chosen!.seen, seen);
      this.#choose(armed, seen, nowUs);
      return armed.chosen?.seen === seen && ++armed.hits >= armed.fault.hit;
    });
  }

  /** Whether another service has a turn. Turns never overlap, so a failure has only one fault. */
  isBlocked(fault: EachEffect): boolean {
    return this.each.some((one) => one !== fault && one.current !== undefined);
  }

  /** Whether the services have yet to recover from a turn. */
  get awaitsRecovery(): boolean {
    return this.each.some((one) => one.awaitsRecovery && !one.isOver);
  }

  #isStarting({ service, isReady }: Actor): boolean {
    return !isReady && this.#ready.has(service);
  }

  #seenAs(service: string, effect: Effect, place?: string): Seen {
    const key = keyOf(service, effect, place);
    const seen = this.#seen.get(key) ?? {
      ...effect,
      service,
      place,
      by: new Map(),
      isRepeated: false,
      isSteady: false,
    };
    if (this.#seen.size < this.#mostEffects) this.#seen.set(key, seen);
    return seen;
  }

  /** Resets the counts: all effects before the service was ready are start-up, even if repeated. */
  #becameReady(service: string): void {
    this.#ready.add(service);
    for (const seen of this.#seen.values()) {
      if (seen.service !== service) continue;
      seen.isRepeated = seen.isSteady = false;
      for (const actor of seen.by.keys()) seen.by.set(actor, 1);
    }
  }

  #note(actor: Actor, effect: Effect, place: string): Seen {
    const { service } = actor;
    if (actor.isReady && !this.#ready.has(service)) this.#becameReady(service);
    const seen =
      this.#seen.get(keyOf(service, effect, place)) ??
      this.#seen.get(keyOf(service, effect, withoutChain(place))) ??
      this.#seenAs(service, effect);
    if (actor.isReady) seen.isAfterStartUp = true;
    if (actor.isStartingInRealTime) return seen;
    // A fetch does not count as work, because an idle consumer fetches too.
    const isWork = !this.#isStarting(actor) && effect.effect !== 'fetch';
    const times = isWork ? (seen.by.get(actor) ?? 0) + 1 : 1;
    seen.by.set(actor, times);
    seen.isRepeated ||= times > 1;
    seen.isSteady ||= times > 3;
    return seen;
  }

  #choose(armed: ArmedAtEffect, current: Seen, atUs: Micros): void {
    const { fault, chosen } = armed;
    if (chosen !== undefined && atUs - chosen.atUs < patienceUs) return;
    const actionAt = ({ effect }: Effect): EffectAction | undefined =>
      fault.actions.find((action) => appliesTo(action, effect));
    const fits = (one: Seen): boolean =>
      one.service === current.service &&
      actionAt(one) !== undefined &&
      (fault.operation === undefined ? one.isRepeated : fault.operation === one.operation);
    // A write is twice as likely as a read.
    const all = (chosen === undefined ? [...this.#seen.values()] : [current])
      .filter(fits)
      .flatMap((one) => (onlyReads(one) ? [one] : [one, one]));
    const seen = all[fault.choice % all.length];
    if (seen === undefined) return;
    armed.chosen = { seen, atUs };
    armed.action = actionAt(seen)!;
    armed.operation = seen.operation;
  }
}

/**
 * The `at-effect` faults of one trial. Each chooses among the effects that its service has been
 * seen to repeat, so a plan needs to know nothing of the code. Source lines count only where a
 * plan lists them, and such a trial is always instrumented.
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

/** An effect of a service, and the faults that it met in one trial. */
export interface EffectCoverage {
  readonly service: string;
  readonly operation: string;
  /** Set if the operation has several places, for all but the most frequent one. */
  readonly place?: string;
  readonly faults: readonly string[];
  /** The faults that the first ten seeds give it. Missing in the results of earlier releases. */
  readonly applicable?: readonly string[];
  /**
   * The effect is a read at start-up. The first ten seeds give faults to a sample of such reads.
   */
  readonly isSampled?: boolean;
}

interface Actor {
  readonly service: string;
  readonly machine: string;
  /** The retries of such a process depend on the host, and must not change a seed's choices. */
  readonly isStartingInRealTime?: boolean;
  readonly isReady?: boolean;
  /** The session timeout of the process; null if it is in no consumer group. */
  readonly sessionMs?: number | null;
  /** Turns wait meanwhile: no service can complete a record whose every delivery meets a crash. */
  readonly isNearDeliveryLimit?: boolean;
  readonly sigtermUs?: Micros | null;
  readonly end?: object | null;
}

export interface Seen extends Effect {
  readonly service: string;
  readonly place?: string | undefined;
  /** How often each process has had the effect. An effect that it has once belongs to start-up. */
  readonly by: Map<Actor, number>;
  isRepeated: boolean;
  /** A process has repeated the effect often enough to show that the service is at work. */
  isSteady: boolean;
  /** Whether it repeats without faults, if that is known. `isRepeated` also counts retries. */
  isKnownWork?: boolean;
  /** Whether the effect has occurred after a process became ready. */
  isAfterStartUp?: boolean;
}

/** A framework makes dozens of reads at start-up, and a fault at each would cost another start. */
export const isStartUpRead = (seen: Seen): boolean =>
  onlyReads(seen) &&
  seen.by.size > 0 &&
  !(seen.isAfterStartUp || seen.isRepeated || seen.isKnownWork);

/** Whether the first ten seeds give this action to this effect. */
export const isDueAt = (action: EffectAction, seen: Seen): boolean =>
  isInTable(action, seen) &&
  (!needsWork(action) || (seen.isKnownWork ?? seen.isRepeated)) &&
  (infoOf(action).holds?.second !== 'rebalance' ||
    [...seen.by.keys()].some(({ sessionMs }) => sessionMs !== null) ||
    seen.by.size === 0);

/**
 * Whether a fault that has acted at `first` acts again. `crash-twice` matches by operation, because
 * the restarted process may write from another line.
 */
export const repeatsAt = (armed: ArmedFault, first: Seen | null, seen: Seen): boolean =>
  armed.action === 'crash-twice'
    ? armed.operation === seen.operation
    : armed.repeats && first === seen;

interface ArmedAtEffect extends ArmedFault {
  readonly fault: EffectFault;
  chosen?: { readonly seen: Seen; readonly atUs: Micros };
}

/** Longer than the usual interval of automatic commits. Then a fault takes the next effect. */
const patienceUs = secondsToMicros(6);

const keyOf = (service: string, { effect, operation }: Effect, place = ''): string =>
  `${service} ${effect} ${operation} ${place}`;

export class EffectFaults {
  readonly armed: ArmedAtEffect[] = [];
  readonly each: EachEffect[] = [];
  readonly #seen = new Map<string, Seen>();
  readonly #latest = new Map<string, Actor>();
  /** The services of which a process has been ready. A producer on a timer never is. */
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

  /** For a trial in which no fault has acted. */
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

  /** Services take turns, so that a failure has one fault. */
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

  /** All that the service has done so far was its start-up, however often it did it. */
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
    // An idle consumer fetches too.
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

/**
 * The `at-effect` faults of one trial. Each chooses among the effects that its service has been
 * seen to repeat, so a plan needs to know nothing of the code. It uses no source lines: a trial
 * runs the same with and without instrumentation.
 */

import * as z from 'zod';
import type { Micros } from '../../base/ids.ts';
import { secondsToMicros } from '../../base/time.ts';
import type { ActiveFault } from '../../harness/faults/kind.ts';
import { type Announce, ArmedFault } from '../explore/armed.ts';
import type { Effect, EffectAction } from '../explore/point.ts';
import { appliesTo, effectActions, onlyReads, pointFaultFields } from '../explore/point.ts';
import type { EachEffect } from './each-effect.ts';
import { isInTable, tableActions } from './table.ts';

export const effectFaultFields = {
  /** The first that applies to the effect is carried out. */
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
  readonly faults: readonly string[];
  /** The faults that the first ten seeds give it. Missing in the results of earlier releases. */
  readonly applicable?: readonly string[];
}

interface Actor {
  readonly service: string;
  readonly machine: string;
  /** Its retries then depend on the host, and must not change a seed's choices. */
  readonly isStartingInRealTime?: boolean;
}

export interface Seen extends Effect {
  readonly service: string;
  /** What each process does only once belongs to its start-up. */
  readonly by: Map<Actor, number>;
  isRepeated: boolean;
  /** A process has had it often enough to show that the service is at work. */
  isSteady: boolean;
}

interface ArmedAtEffect extends ArmedFault {
  readonly fault: EffectFault;
  chosen?: { readonly seen: Seen; readonly atUs: Micros };
}

/** Longer than the usual interval of automatic commits. Then a fault takes the next effect. */
const patienceUs = secondsToMicros(6);

export class EffectFaults {
  readonly armed: ArmedAtEffect[] = [];
  readonly each: EachEffect[] = [];
  readonly #seen = new Map<string, Seen>();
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
    return [...this.#seen.values()].map((seen) => ({
      service: seen.service,
      operation: seen.operation,
      faults: acted.filter((one) => one.seen === seen).map(({ armed }) => armed.action),
      applicable: tableActions(without).filter((action) => isInTable(action, seen)),
    }));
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
      acted: () => (armed.actedOn ? { atUs: armed.actedUs, operation: armed.operation } : null),
    };
  }

  /** Returns the fault that is due. It stays due until it has acted. */
  visit(actor: Actor, effect: Effect, nowUs: Micros): ArmedFault | undefined {
    const seen = this.#note(actor, effect);
    for (const one of this.each) {
      const due = one.visit(actor.machine, seen, this.isBlocked(one));
      if (due !== undefined) return due;
    }
    return this.armed.find((armed) => {
      if (armed.isOver || !armed.machines.has(actor.machine)) return false;
      if (armed.actedOn !== null) return armed.repeats && armed.chosen!.seen === seen;
      this.#choose(armed, seen, nowUs);
      return armed.chosen?.seen === seen && ++armed.hits >= armed.fault.hit;
    });
  }

  /** Services take turns, so that a failure has one fault. */
  isBlocked(fault: EachEffect): boolean {
    return this.each.some((one) => one !== fault && one.current !== undefined);
  }

  #note(actor: Actor, effect: Effect): Seen {
    const { service } = actor;
    const key = `${service} ${effect.effect} ${effect.operation}`;
    const seen = this.#seen.get(key) ?? {
      ...effect,
      service,
      by: new Map(),
      isRepeated: false,
      isSteady: false,
    };
    if (this.#seen.size < this.#mostEffects) this.#seen.set(key, seen);
    if (actor.isStartingInRealTime) return seen;
    const times = (seen.by.get(actor) ?? 0) + 1;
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

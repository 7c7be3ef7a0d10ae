/**
 * Collects the external effects (requests and file operations) that services have in a run without
 * faults, and the code paths ("places") from which each occurs.
 */

import * as z from 'zod';
import { getOrCreate } from '../../../base/collections.ts';
import type { Micros } from '../../../base/ids.ts';
import { microsToMs } from '../../../base/time.ts';
import { type Effect, effects } from '../../observed/effect-kinds.ts';
import { withoutChain } from './locate.ts';

export const mostKnownEffects = 100;
/**
 * The maximum number of code paths to distinguish per operation. Rarer paths are treated as the
 * most frequent one.
 */
const mostPlaces = 6;

export const knownEffectSchema = z.strictObject({
  effect: z.enum([...effects, 'fetch']),
  operation: z.string().max(300),
  /**
   * The code path that leads to this operation: its source line or, if that is unknown, the write
   * that preceded it. Unset for the most frequent path.
   */
  place: z.string().max(500).optional(),
  /**
   * The longest gap between occurrences of this operation under full load; 0 if the load does not
   * cause it.
   */
  withinMs: z.int().min(0).max(86_400_000).default(0),
  /** True if the operation occurred only once, so that a fault does not wait for it to recur. */
  isSingle: z.boolean().optional(),
  /** True if one instance repeated the operation under load, so it is not part of start-up. */
  isWork: z.boolean().optional(),
});

export type KnownEffect = z.output<typeof knownEffectSchema>;

/** A fault without a baseline watches its service for 6 s, and must see an operation twice. */
const frequentWithinMs = 2_000;

/**
 * Whether a fault without a baseline reaches that effect too. It does not wait for a rare
 * operation, and cannot tell two paths to one operation apart.
 */
export const isPlainWork = (one: KnownEffect, all: readonly KnownEffect[]): boolean =>
  one.isWork === true &&
  one.withinMs <= frequentWithinMs &&
  all.every((other) => other === one || other.operation !== one.operation);

interface Visits extends Effect {
  readonly service: string;
  readonly place: string;
  readonly machines: Set<string>;
  count: number;
  longestUs: Micros;
  lastUs: Micros;
}

/**
 * Sorts the code paths of an operation by frequency, but puts the most frequent call chain of every
 * source line first. Otherwise, the many chains of one line could push another line past the limit
 * `mostPlaces`.
 */
function ranked(all: readonly Visits[]): Visits[] {
  const sorted = all.toSorted((a, b) => b.count - a.count);
  const lines = Map.groupBy(sorted, ({ place }) => withoutChain(place));
  return [...new Set([...[...lines.values()].map(([first]) => first!), ...sorted])];
}

const nameOf = (place: string, all: readonly Visits[]): string =>
  all.filter((one) => withoutChain(one.place) === withoutChain(place)).length > 1
    ? place
    : withoutChain(place);

export class Baseline {
  readonly #visits = new Map<string, Visits>();

  /**
   * Records one request or file operation of a service. `workUs` is the time since the fault
   * injection phase began; null before that phase and during shutdown.
   */
  add(
    service: string,
    effect: Effect,
    place: string,
    workUs: Micros | null,
    machine = service,
  ): void {
    const key = JSON.stringify([service, effect.effect, effect.operation, place]);
    if (this.#visits.size >= 20 * mostKnownEffects && !this.#visits.has(key)) return;
    const visits = getOrCreate(this.#visits, key, () => {
      return {
        ...effect,
        service,
        place,
        machines: new Set<string>(),
        count: 0,
        longestUs: 0,
        lastUs: 0,
      };
    });
    if (workUs === null) return;
    visits.machines.add(machine);
    visits.count++;
    visits.longestUs = Math.max(visits.longestUs, workUs - visits.lastUs);
    visits.lastUs = workUs;
  }

  effectsOf(service: string): KnownEffect[] {
    const own = [...this.#visits.values()].filter((one) => one.service === service);
    return [...Map.groupBy(own, ({ effect, operation }) => `${effect} ${operation}`).values()]
      .flatMap((same) =>
        ranked(same)
          .filter(({ place, count }, at) => at === 0 || (place !== '' && count > 0))
          .slice(0, mostPlaces)
          .map(({ effect, operation, place, count, machines, longestUs }, at) => ({
            effect,
            operation,
            ...(at > 0 && { place: nameOf(place, same) }),
            withinMs: Math.ceil(microsToMs(longestUs)),
            ...(count === 1 && { isSingle: true }),
            ...(count > machines.size && { isWork: true }),
          })),
      )
      .slice(0, mostKnownEffects);
  }
}

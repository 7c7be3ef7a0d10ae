/** The effects that services have without faults, each with the places that cause it. */

import * as z from 'zod';
import { getOrCreate } from '../../../base/collections.ts';
import type { Micros } from '../../../base/ids.ts';
import { microsToMs } from '../../../base/time.ts';
import { type Effect, effects } from '../../observed/effect-kinds.ts';
import { withoutChain } from './locate.ts';

export const mostKnownEffects = 100;
/** The most places that one operation keeps. Its rarer places count as its usual place. */
const mostPlaces = 6;

export const knownEffectSchema = z.strictObject({
  effect: z.enum([...effects, 'fetch']),
  operation: z.string().max(300),
  /** The source line, or else the write before the effect. Missing for the most frequent place. */
  place: z.string().max(500).optional(),
  /** The longest wait for this effect under the full load; 0 if the load does not cause it. */
  withinMs: z.int().min(0).max(86_400_000).default(0),
  /** The effect occurred only once, so a fault does not wait for a second time. */
  isSingle: z.boolean().optional(),
  /** One instance repeated the effect under load, so it is no part of the start-up. */
  isWork: z.boolean().optional(),
});

export type KnownEffect = z.output<typeof knownEffectSchema>;

interface Visits extends Effect {
  readonly service: string;
  readonly place: string;
  readonly machines: Set<string>;
  count: number;
  longestUs: Micros;
  lastUs: Micros;
}

/** The most frequent first. The chains of one line must not take the place of another line. */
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

  /** `workUs` is the time under load; null before that, and at shutdown. */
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

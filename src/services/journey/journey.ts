/**
 * Traces one record through the system: its copies, the processes that received each copy, and the
 * sends, calls and writes (effects) that they made for it. An effect is attributed to the handler
 * run that instrumentation recorded for it, or else matched by the record's id in its text.
 */

import type { Handling, Work } from '../../node-runtime/probe/work.ts';
import type { Item } from '../context/end.ts';
import { isSameProcess } from '../observed/effects.ts';
import { type Arrival, arrivalsOf, positionOf } from './arrivals.ts';
import {
  destination,
  type Effect,
  effectOfFailure,
  effectOfItem,
  effectsIn,
  type FlowCase,
  failedWrites,
  serviceOf,
  workOf,
} from './effects.ts';

/** One send, call or write made for the traced record, linked to what caused and received it. */
export interface Hop {
  readonly effect: Effect;
  /**
   * The delivery of the record that caused this write or call. Null for the flow's input, and if no
   * delivery was observed.
   */
  readonly parent: Attempt | null;
  /** True if `parent` was inferred from the record's id, not from a recorded handler run. */
  readonly isMatch: boolean;
  /** The number of records in the batch that caused this effect. */
  readonly batch: number;
  readonly attempts: Attempt[];
}

export interface Attempt extends Arrival {
  readonly hop: Hop;
  readonly service: string;
  /**
   * The recorded runs of code that worked on this record, alone or in a batch. Each maps to the
   * number of records that it ran for.
   */
  readonly works: ReadonlyMap<Work, number>;
  /** The sends, calls and writes that the process made for the record, in order of time. */
  readonly effects: Hop[];
  /** Writes and calls made for a whole batch that name no id, so may not include this record. */
  readonly unclear: Effect[];
}

const mostHops = 400;

/**
 * Returns the recorded runs of code for one handled input, each with its batch size. They include
 * code that ran for rows which the handler read, as in a lookup.
 */
function worksOf(handling: Handling | undefined): Map<Work, number> {
  const works = new Map(handling?.works.map((work) => [work, work.handlings.length]));
  for (const [{ reads }, batch] of works)
    for (const work of reads.flatMap((row) => row.works))
      if (work.isWeak && !works.has(work)) works.set(work, batch);
  return works;
}

export class Journey {
  readonly given: FlowCase;
  readonly id: string;
  /** Every send, call and write made for the record, in order of time. */
  readonly hops: Hop[] = [];
  readonly attempts: Attempt[] = [];
  readonly #pending: Effect[] = [];
  readonly #seen = new Set<Effect | string>();

  /** Traces the record `id` of a flow. For a record outside any flow, pass its input as `start`. */
  constructor(given: FlowCase, id: string, start?: Effect) {
    this.given = given;
    this.id = id;
    const items = [...(given.inputs.get(id) ?? []), ...(given.outputs.get(id) ?? [])];
    const others = given.destination.filter(({ kind }) => kind !== 'topic');
    for (const item of items) this.#queue(effectOfItem(given.context, item));
    for (const one of failedWrites(others, id)) this.#queue(effectOfFailure(one));
    for (const one of effectsIn(given).byId.get(id) ?? []) this.#queue(one);
    if (start) this.#queue(start);
    while (this.#pending.length > 0) {
      this.#pending.sort((a, b) => a.origin.atUs - b.origin.atUs);
      const effect = this.#pending.shift()!;
      if (this.hops.length < mostHops || effect.item) this.#add(effect);
    }
  }

  hopOf(item: Item): Hop {
    return this.hops.find(({ effect }) => effect.item === item)!;
  }

  /** The copies of the record from the input to `hop`, including `hop`. */
  pathTo(hop: Hop): Hop[] {
    return [...(hop.parent ? this.pathTo(hop.parent.hop) : []), hop];
  }

  #queue(effect: Effect): void {
    // Identify a stored message by partition and offset. A flow's input or output is also recorded
    // as a send, and must be queued only once.
    const position = effect.isFailed ? undefined : positionOf(effect);
    const key = position ? `${position.sequence} ${position.offset}` : effect;
    if (this.#seen.has(key)) return;
    this.#seen.add(key);
    this.#pending.push(effect);
  }

  #add(effect: Effect): void {
    const { given, attempts } = this;
    const { origin, item, place, isFailed, call } = effect;
    const work = workOf(given, origin);
    const earlier = item?.sentUs === undefined ? attempts : [];
    const owner = work && earlier.findLast(({ works }) => works.has(work));
    const before = earlier.filter((one) => one.origin.atUs <= origin.atUs);
    const service = serviceOf(given.context, origin);
    const own = before.filter((one) => isSameProcess(one.origin, origin));
    // Find the latest delivery of each copy of the record to this process. Two copies with one id
    // can arrive together, and each must then be credited with one of the resulting writes.
    const latest = [...new Map(own.map((one) => [one.hop, one])).values()].filter(
      ({ hop }) => hop.effect.place === own.at(-1)!.hop.effect.place,
    );
    const parent =
      owner ??
      latest.find(({ effects }) => !effects.some((one) => one.effect.place === place)) ??
      own.at(-1) ??
      before.findLast((one) => one.service === service) ??
      null;
    const batch = owner?.works.get(work!) ?? 1;
    const hop: Hop = { effect, parent, isMatch: !owner, batch, attempts: [] };
    this.hops.push(hop);
    parent?.effects.push(hop);
    // Follow the record to its receivers, unless it has reached the destination or was never
    // stored. A failed call is followed too, because its request may still have arrived.
    if (place === null || place === destination || (isFailed && !call && this.hops.length > 1))
      return;
    for (const arrival of arrivalsOf(given, effect, this.id)) this.#attempt(hop, arrival);
  }

  #attempt(hop: Hop, arrival: Arrival): void {
    const { given, id } = this;
    const { byWork, idsOf } = effectsIn(given);
    const service = serviceOf(given.context, arrival.origin);
    const works = worksOf(arrival.handling);
    const attempt: Attempt = { ...arrival, hop, service, works, effects: [], unclear: [] };
    hop.attempts.push(attempt);
    this.attempts.push(attempt);
    const siblings = given.inputs.get(id)?.[0]?.ids ?? [];
    for (const [work, batch] of works) {
      for (const effect of byWork.get(work) ?? []) {
        const ids = idsOf(effect);
        // A library's queue can send one record in the context of another.
        if (ids.length > 0 && !ids.some((one) => siblings.includes(one))) continue;
        if (batch === 1 || ids.length > 0 || effect.isFailed || id === '') this.#queue(effect);
        else attempt.unclear.push(effect);
      }
    }
    // If the input is a row that the process wrote itself, it exists only from its commit on. So
    // also attribute the process's earlier writes and calls for this record to this attempt.
    if (arrival.by !== 'row') return;
    for (const one of this.hops)
      if (one !== hop && one.parent === null && isSameProcess(one.effect.origin, arrival.origin))
        attempt.effects.push(Object.assign(one, { parent: attempt }));
  }
}

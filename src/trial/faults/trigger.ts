/**
 * Triggers: a fault may strike when something is seen instead of at a time. What can be seen is an
 * observation of the cluster or an answer, by the names of `sights.ts`;
 * `of` narrows it to a partition or a machine.
 */
import * as z from 'zod';
import type { NodeId } from '../../base/ids.ts';
import type { ClusterView } from '../history/cluster-view.ts';
import { type Moment, type Sight, type SightName, sightNames, sightOf } from './sights.ts';

export const triggerSchema = z.strictObject({
  seen: z.enum(sightNames as [SightName, ...SightName[]]),
  /** A partition (`orders-0`) or a machine (`b1`), also one that asks; anything when not given. */
  of: z.string().min(1).max(300).optional(),
  /** The how manieth time, counted from the fault's `atMs` on. */
  nth: z.int().min(1).max(10_000).default(1),
  /** From when it was seen to the strike. */
  afterMs: z.int().min(0).max(600_000).default(0),
});

export type Trigger = z.output<typeof triggerSchema>;

/**
 * Counts what is seen, and says when it is time. What the metadata log says is seen once, not by
 * each node that reads it, nor again when one starts.
 */
export class Watch {
  readonly #trigger: Trigger;
  readonly #sight: Sight;
  readonly #machineOf: (node: NodeId) => string;
  readonly #view: Pick<ClusterView, 'isNews'>;
  #seen = 0;

  /** `view` is told of each observation first. */
  constructor(
    trigger: Trigger,
    machineOf: (node: NodeId) => string,
    view: Pick<ClusterView, 'isNews'>,
  ) {
    this.#trigger = trigger;
    this.#sight = sightOf(trigger.seen);
    this.#machineOf = machineOf;
    this.#view = view;
  }

  /** True once: at the sight that the trigger waits for. */
  observe(observation: Moment): boolean {
    const { of, nth } = this.#trigger;
    if (!this.#sight.is(observation)) return false;
    if (observation.kind !== 'answered' && !this.#view.isNews(observation)) return false;
    if (of !== undefined && !this.#isOf(of, observation)) return false;
    this.#seen++;
    return this.#seen === nth;
  }

  #isOf(name: string, observation: Moment): boolean {
    if (observation.kind === 'answered' && observation.asker === name) return true;
    if ('partition' in observation && observation.partition === name) return true;
    return this.#machineOf(subjectOf(observation)) === name;
  }
}

/**
 * The node that an observation is about, whichever shows it: the broker that is registered, who
 * comes into an ISR, who is elected.
 */
export function subjectOf(observation: Moment): NodeId {
  switch (observation.kind) {
    case 'broker-committed':
      return observation.broker;
    case 'isr-changed': {
      const { committedIsr, maximalIsr, node } = observation;
      return maximalIsr.find((member) => !committedIsr.includes(member)) ?? node;
    }
    case 'partition-committed':
      return observation.leader >= 0 ? observation.leader : observation.node;
    default:
      return observation.node;
  }
}

/** `when isr-expanding of orders-0 is seen (3.)`: a trigger in words. */
export function triggerInWords({ seen, of, nth, afterMs }: Trigger): string {
  const whose = of === undefined ? '' : ` of ${of}`;
  const which = nth === 1 ? '' : ` (${nth}.)`;
  return `${afterMs} ms after ${seen}${whose}${which}`;
}

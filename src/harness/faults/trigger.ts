/**
 * Triggers: a fault may strike when something is seen instead of at a time. What can be seen is an
 * observation of the cluster or an answer, by the names of `sights.ts`;
 * `of` narrows it to a partition or a machine.
 */
import * as z from 'zod';
import type { NodeId } from '../../base/ids.ts';
import { currentName } from '../../kafka-suite/faults/aliases.ts';
import {
  acceptedSightNames,
  type Moment,
  type Sight,
  type SightName,
  sightNames,
  sightOf,
} from '../../kafka-suite/faults/sights.ts';
import type { ClusterView } from '../../kafka-suite/model/cluster-view.ts';

const eventName = z.enum(acceptedSightNames as [SightName, ...SightName[]], {
  error: `expected one of ${sightNames.join(', ')}`,
});

/** A trigger as plans store it. */
export const triggerSchema = z.strictObject({
  seen: eventName,
  /** Only events of this partition (`orders-0`), machine (`b1`) or service (`billing`). */
  of: z.string().min(1).max(300).optional(),
  /** Which occurrence fires the trigger, counted from the fault's `atMs`. */
  nth: z.int().min(1).max(10_000).default(1),
  /** The delay between the event and the injection. */
  afterMs: z.int().min(0).max(600_000).default(0),
});

export type Trigger = z.output<typeof triggerSchema>;

export const eventFields = {
  /** The event to wait for, such as `leader-elected` or `produce-response`. */
  event: eventName.optional(),
  /** @deprecated Use `event`. */
  seen: eventName.optional(),
};

/** Moves `event` to `seen`, the field that plans store. Exactly one of them must be given. */
export function withStoredEvent<
  T extends { event?: SightName | undefined; seen?: SightName | undefined },
>(
  { event, seen, ...rest }: T,
  context: z.core.$RefinementCtx,
): Omit<T, 'event' | 'seen'> & { seen: SightName } {
  if ((event === undefined) !== (seen === undefined)) return { seen: (event ?? seen)!, ...rest };
  const message =
    event === undefined
      ? `required: one of ${sightNames.join(', ')}`
      : 'seen is the former name of this field: set only event';
  context.issues.push({ code: 'custom', path: ['event'], message, input: event });
  return z.NEVER;
}

/** A trigger as users write it. */
export const whenSchema = triggerSchema
  .extend(eventFields)
  .transform((given, context): Trigger => withStoredEvent(given, context));

/**
 * Counts what is seen, and says when it is time. What the metadata log says is seen once, not by
 * each node that reads it, nor again when one starts.
 */
export class Watch {
  readonly #trigger: Trigger;
  readonly #sight: Sight;
  readonly #machineOf: (node: NodeId) => string;
  readonly #view: Pick<ClusterView, 'isNews'>;
  readonly #instances: readonly string[];
  #seen = 0;

  /** `view` is told of each observation first. `instances`: of the service that `of` names. */
  constructor(
    trigger: Trigger,
    machineOf: (node: NodeId) => string,
    view: Pick<ClusterView, 'isNews'>,
    instances: readonly string[] = [],
  ) {
    this.#instances = instances;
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
    if (observation.kind === 'answered' && this.#instances.includes(observation.asker)) return true;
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

/** Why a fault was skipped whose trigger did not fire. */
export function triggerNeverFired({ seen, of, nth }: Trigger): string {
  const whose = of === undefined ? '' : ` of ${of}`;
  const which = nth === 1 ? '' : ` (occurrence ${nth})`;
  return `its trigger never fired: ${currentName(seen)}${whose}${which}`;
}

/** The triggers of Kafka trials. `sights.ts` lists the events; `of` can also name a partition. */

import * as z from 'zod';
import type { NodeId } from '../../base/ids.ts';
import type { BaseTrigger } from '../../harness/faults/trigger.ts';
import { triggerSchemaOf } from '../../harness/faults/trigger.ts';
import type { ClusterView } from '../model/cluster-view.ts';
import type { Moment, Sight, SightName } from './sights.ts';
import { sightNames, sightOf } from './sights.ts';

export const whenSchema = triggerSchemaOf(
  z.enum(sightNames as [SightName, ...SightName[]], {
    error: `expected one of ${sightNames.join(', ')}`,
  }),
);

export type Trigger = BaseTrigger<SightName>;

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
    this.#sight = sightOf(trigger.event);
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

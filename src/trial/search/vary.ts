/** How a hunt varies the plans of Kafka trials. */
import type { EventsNear } from '../../harness/search/hunt/mutate.ts';
import { varyFaults } from '../../harness/search/hunt/mutate.ts';
import type { RandomStream } from '../../host/random.ts';
import type { SightName } from '../../kafka-suite/faults/sights.ts';
import { sightOf, sightsOf } from '../../kafka-suite/faults/sights.ts';
import { regeneratePoints } from '../../kafka-suite/swarm/points.ts';
import type { Fault } from '../faults/registry.ts';
import { isPlanWithoutKafka } from '../scenario/no-cluster.ts';
import type { Plan } from '../scenario/plan.ts';
import { isFree, varyActivities } from './vary-activities.ts';

/** One in so many variations generates the delay points anew. */
const onePointsIn = 4;

/** And one in so many what clients do. */
const oneActivitiesIn = 3;

/**
 * Which group and transaction events occur depends on the workload, so only those that the plan
 * already waits for are offered. A response replaces a response: `trigger client` needs one.
 */
const eventsNear =
  (plan: Plan): EventsNear =>
  (trigger) => {
    if (isPlanWithoutKafka(plan)) return sightsOf('services');
    if (trigger === undefined) return sightsOf('partitions', 'nodes');
    const { field, kind } = sightOf(trigger.event as SightName);
    const canOccur = (name: SightName): boolean =>
      field === 'partitions' ||
      field === 'nodes' ||
      plan.faults.some(({ when }) => when?.event === name);
    return sightsOf(field).filter(
      (name) => canOccur(name) && (kind !== 'answered' || sightOf(name).kind === kind),
    );
  };

/** `other` has the same configuration, so its faults are within this plan's budget. */
export function vary(plan: Plan, other: Plan, random: RandomStream): Plan {
  const kept = varyFaults(plan, other, random, eventsNear(plan)) as Fault[];
  const isRegenerated = random.int(onePointsIn) === 0;
  const points = isRegenerated ? regeneratePoints(plan.points, plan.workload, random) : plan.points;
  const varied: Plan = { ...plan, faults: kept, ...(points === undefined ? {} : { points }) };
  const { activities, phases } = plan;
  const varies = activities !== undefined && random.int(oneActivitiesIn) === 0;
  if (!varies) return varied;
  return { ...varied, activities: varyActivities(activities, phases?.chaosMs ?? 0, random) };
}

/** All that decides what may be hit, and what the budget allows. */
export function shapeOf({ scenario, cluster, topics, workload, activities }: Plan): string {
  const { acks, idempotent, producers, consumers } = workload;
  const binding = (activities ?? []).filter((one) => !isFree(one));
  const clients = [acks, idempotent, producers, consumers, binding];
  return JSON.stringify([scenario, cluster, topics, ...clients]);
}

/**
 * A plan: all that a trial adds to its scenario and seed, as plain data that is saved, edited and
 * shrunk.
 */

import * as z from 'zod';
import {
  mostFaults,
  planFields,
  readPlanText,
  type SchemaOfPlan,
} from '../../harness/scenario/plan.ts';
import { networkSchema, phasesSchema } from '../../harness/scenario/scenario.ts';
import { activitySchema } from '../../kafka-suite/activities/registry.ts';
import { clusterSchema, topicSchema } from '../../kafka-suite/config/scenario.ts';
import { mostTopics } from '../../kafka-suite/config/size.ts';
import { workloadSchema } from '../../kafka-suite/config/workload.ts';
import { pointSchema } from '../../kafka-suite/swarm/points.ts';
import { type Abilities, allAbilities } from '../../services/commands/abilities.ts';
import { faultSchema } from '../faults/registry.ts';
import { environmentFields, environmentOf } from './environment.ts';
import { noWorkload } from './no-cluster.ts';
import type { Scenario } from './scenario.ts';
import { whyRealStarts, withRealStarts } from './snapshots.ts';

/** As many as there are names, for each of as many machines as a cluster may have. */
const mostPoints = 200;
const mostActivities = 10_000;
const mostLimping = 100;
export const planSchema = z.strictObject({
  ...planFields,
  /** Each omitted part of the configuration comes from the scenario. */
  cluster: clusterSchema.optional(),
  topics: z.array(topicSchema).min(1).max(mostTopics).optional(),
  phases: phasesSchema.optional(),
  network: networkSchema.optional(),
  ...environmentFields,
  workload: workloadSchema,
  faults: z.array(faultSchema).max(mostFaults),
  /** Scripted client operations. */
  activities: z.array(activitySchema).max(mostActivities).optional(),
  /** Machines that are kept down for a while after the cluster has healed. */
  limp: z.array(z.string().min(1).max(300)).max(mostLimping).optional(),
  /** Delay points that are active during chaos. */
  points: z.array(pointSchema).max(mostPoints).optional(),
  /**
   * How long chaos had lasted when a record first seemed lost. From then on, chaos ends as soon as
   * a record seems lost. If the trial then loses none, the plan runs again with all its faults.
   */
  lossSeenAtMs: z.number().min(0).optional(),
});

/** The generated faults, workload and configuration of a trial: the content of `plan.json`. */
export type Plan = z.output<typeof planSchema>;

export const withAllFaults = ({ lossSeenAtMs: _, ...plan }: Plan): Plan => plan;

/** The scenario as the plan has it run. Its `snapshots` is final, also for an edited plan. */
export function configured(
  scenario: Scenario,
  plan: Plan,
  can: Abilities = allAbilities,
): Scenario {
  const planned = {
    ...scenario,
    ...environmentOf(plan),
    cluster: plan.cluster ?? scenario.cluster,
    topics: plan.topics ?? scenario.topics,
    phases: plan.phases ?? scenario.phases,
    network: plan.network ?? scenario.network,
    workload: plan.workload,
    activities: { script: plan.activities ?? [] },
  };
  return planned.snapshots && whyRealStarts(planned, can) ? withRealStarts(planned) : planned;
}

/** The file of a plan for `cluster: false` has no workload. */
export const planSchemaOf: SchemaOfPlan = (json) =>
  'cluster' in Object(json) || 'topics' in Object(json)
    ? planSchema
    : planSchema.extend({ workload: workloadSchema.prefault(noWorkload) });

/** Reads the text of a plan for Kafka. Throws InvalidInputError. */
export const parsePlan = (text: string, source: string): Plan =>
  readPlanText(planSchemaOf, text, source).plan as Plan;

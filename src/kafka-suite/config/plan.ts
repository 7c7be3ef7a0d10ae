/**
 * A plan: all that a trial adds to its scenario and seed, as plain data that is saved, edited and
 * shrunk.
 */
import * as z from 'zod';
import { fieldLocator, parseEditedJson } from '../../base/edited-json.ts';
import { readFormatVersion } from '../../base/format-version.ts';
import { activitySchema } from '../activities/registry.ts';
import { faultSchema } from '../faults/registry.ts';
import { pointSchema } from '../generate/points.ts';
import {
  clusterSchema,
  explain,
  InvalidInputError,
  networkSchema,
  phasesSchema,
  type Scenario,
  topicSchema,
  workloadSchema,
} from './scenario.ts';

/** As many as there are names, for each of as many machines as a cluster may have. */
const mostPoints = 200;
/** More than one every ten seconds of the longest trial; each costs work when it strikes. */
const mostFaults = 10_000;
const mostActivities = 10_000;
const mostLimping = 100;
/** An error message lists this many wrong fields. */
const mostProblems = 20;

const planSchema = z.strictObject({
  scenario: z.string(),
  seed: z.string(),
  /** An alternative seed for the network, disks and machines. */
  chance: z.string().min(1).max(100).optional(),
  /** Each omitted part of the configuration comes from the scenario. */
  cluster: clusterSchema.optional(),
  topics: z.array(topicSchema).min(1).max(20).optional(),
  phases: phasesSchema.optional(),
  network: networkSchema.optional(),
  workload: workloadSchema,
  faults: z.array(faultSchema).max(mostFaults),
  /** Scripted client operations. */
  activities: z.array(activitySchema).max(mostActivities).optional(),
  /** Machines that are kept down for a while after the cluster has healed. */
  limp: z.array(z.string().min(1).max(300)).max(mostLimping).optional(),
  /** Delay points that are active during chaos. */
  points: z.array(pointSchema).max(mostPoints).optional(),
});

/** The generated faults, workload and configuration of a trial: the content of `plan.json`. */
export type Plan = z.output<typeof planSchema>;

/** What a plan says of the cluster and its load: drawn by the seed, or taken from the scenario. */
export type Configuration = Pick<
  Scenario,
  'cluster' | 'topics' | 'phases' | 'network' | 'workload'
>;

/** The scenario as the plan has it run. */
export function configured(scenario: Scenario, plan: Plan): Scenario {
  return {
    ...scenario,
    cluster: plan.cluster ?? scenario.cluster,
    topics: plan.topics ?? scenario.topics,
    phases: plan.phases ?? scenario.phases,
    network: plan.network ?? scenario.network,
    workload: plan.workload,
    activities: { script: plan.activities ?? [] },
  };
}

/** The format of plan files. Formats 1 and 2 have no `version` field and are subsets of it. */
export const planVersion = 3;

const recordedSchema = z.object({ ordealVersion: z.string(), digest: z.string() }).partial();

/** The release that saved a plan, and the digest of the plan's run in that release. */
export type Recorded = z.output<typeof recordedSchema>;

export interface StoredPlan {
  readonly plan: Plan;
  readonly recorded: Recorded;
}

const storedSchema = planSchema.extend({ version: z.int().optional(), ...recordedSchema.shape });

/**
 * Validates the content of a plan file of any released format, and fills in defaults. `source` names
 * it in errors. `locate` describes where a field is in the file. Throws InvalidInputError.
 */
export function storedPlanOf(
  json: unknown,
  source: string,
  locate?: (path: readonly PropertyKey[]) => string,
): StoredPlan {
  try {
    readFormatVersion(json, `plan ${source}`, planVersion);
  } catch (error) {
    throw new InvalidInputError((error as Error).message);
  }
  const parsed = storedSchema.safeParse(json);
  if (parsed.success) {
    const { version: _, ordealVersion, digest, ...plan } = parsed.data;
    return { plan, recorded: { ordealVersion, digest } };
  }
  const { issues } = parsed.error;
  const problems = issues.slice(0, mostProblems).map((issue) => {
    const key = issue.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : [];
    return `${explain({ issues: [issue] }, json)}${locate?.([...issue.path, ...key]) ?? ''}`;
  });
  if (issues.length > mostProblems) problems.push(`and ${issues.length - mostProblems} more`);
  throw new InvalidInputError(`plan ${source}: ${problems.join('; ')}`);
}

/** Reads the text of a saved or hand-edited plan. Errors name each wrong field and its line. */
export function parseStoredPlan(text: string, source: string): StoredPlan {
  let json: unknown;
  try {
    json = parseEditedJson(text);
  } catch (error) {
    throw new InvalidInputError(`plan ${source}: not JSON: ${(error as Error).message}`);
  }
  return storedPlanOf(json, source, fieldLocator(text));
}

export const parsePlan = (text: string, source: string): Plan => parseStoredPlan(text, source).plan;

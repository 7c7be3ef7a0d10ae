/** A plan is everything that a seed generates, as plain data that is saved, edited and shrunk. */
import * as z from 'zod';
import { fieldLocator, parseEditedJson } from '../../base/edited-json.ts';
import { msToMicros } from '../../base/time.ts';
import type { PointSetting } from '../../sim/points.ts';
import { planVersion, upgradedPlan } from '../../stored/plan.ts';
import { readFormatVersion } from '../../stored/version.ts';
import type { BaseFault } from '../faults/fields.ts';
import { explain, InvalidInputError } from './input-error.ts';
import type { BaseScenario } from './scenario.ts';

export const planFields = {
  scenario: z.string(),
  seed: z.string(),
  /** An alternative seed for the network, disks and machines. */
  chance: z.string().min(1).max(100).optional(),
};

/** More than one every ten seconds of the longest trial; each costs work when it hits. */
export const mostFaults = 10_000;

/** What the harness reads and shrinks. It preserves the other fields of a system's plans. */
export interface BasePlan extends z.output<z.ZodObject<typeof planFields>> {
  phases?: BaseScenario['phases'] | undefined;
  network?: BaseScenario['network'] | undefined;
  faults: BaseFault[];
  /** Scripted client operations. */
  activities?: { kind: string; atMs: number }[] | undefined;
  /** Machines that are kept down for a while after healing. */
  limp?: string[] | undefined;
  /** Delay points that are active during chaos. */
  points?: BasePoint[] | undefined;
}

export interface BasePoint {
  name: string;
  machine?: string | undefined;
  perMille: number;
  longestMs: number;
}

/** As the world takes them. */
export function pointSettings(points: readonly BasePoint[]): PointSetting[] {
  return points.map(({ longestMs, machine, ...point }) => ({
    ...point,
    ...(machine === undefined ? {} : { machine }),
    minUs: 0,
    maxUs: msToMicros(longestMs),
  }));
}

/** Selects the schema for the content of a plan file. */
export type SchemaOfPlan = (json: unknown) => z.ZodObject;

const recordedSchema = z.object({ ordealVersion: z.string(), digest: z.string() }).partial();

/** The release that saved a plan, and the digest of the plan's run in that release. */
export type Recorded = z.output<typeof recordedSchema>;

export interface StoredPlan {
  readonly plan: BasePlan;
  readonly recorded: Recorded;
}

/**
 * Validates the content of a plan file of any released format, and fills in defaults. `source`
 * names it in errors. `locate` describes where a field is in the file. Throws InvalidInputError.
 */
export function readPlanJson(
  schemaOf: SchemaOfPlan,
  json: unknown,
  source: string,
  locate?: (path: readonly PropertyKey[]) => string,
): StoredPlan {
  try {
    readFormatVersion(json, `plan ${source}`, planVersion);
  } catch (error) {
    throw new InvalidInputError((error as Error).message);
  }
  const schema = schemaOf(json);
  const parsed = schema
    .extend({ version: z.int().optional(), ...recordedSchema.shape })
    .safeParse(upgradedPlan(json));
  if (parsed.success) {
    const {
      version: _,
      ordealVersion,
      digest,
      ...plan
    } = parsed.data as unknown as BasePlan & Recorded & { version?: number };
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
export function readPlanText(schemaOf: SchemaOfPlan, text: string, source: string): StoredPlan {
  let json: unknown;
  try {
    json = parseEditedJson(text);
  } catch (error) {
    throw new InvalidInputError(`plan ${source}: not JSON: ${(error as Error).message}`);
  }
  return readPlanJson(schemaOf, json, source, fieldLocator(text));
}

/** An error message lists this many wrong fields. */
const mostProblems = 20;

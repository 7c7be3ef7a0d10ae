/** The fields that the scenarios of all systems have. Every number is bounded. */
import * as z from 'zod';
import type { LatencyModel } from '../../sim/latency.ts';

/** Virtual time costs wall time: no part of a trial lasts longer than chaos, and that a day. */
export const dayMs = 86_400_000;

/** What one phase beside chaos takes. */
const hourMs = 3_600_000;

/** As a fault's own times are bounded. */
const halfDayMs = 43_200_000;

/** From a loopback device to a way by several satellites. */
const leastLatencyUs = 10;

const mostLatencyUs = 10_000_000;

export const phasesSchema = z.strictObject({
  /** Time under load before the first fault. */
  warmUpMs: z.int().min(0).max(hourMs).default(5_000),
  /** Time during which faults are injected. */
  chaosMs: z.int().min(0).max(dayMs).default(60_000),
  /** The cluster must be healthy this long after the faults end. */
  healWithinMs: z.int().min(1000).max(hourMs).default(60_000),
  /** If true, producers send nothing while the cluster heals. */
  healsIdle: z.boolean().default(false),
  /** Time under load after the cluster is healthy again. */
  calmMs: z.int().min(0).max(hourMs).default(5_000),
});

export const networkSchema = z.strictObject({
  /** Base one-way latency in microseconds. */
  latencyUs: z.int().min(leastLatencyUs).max(mostLatencyUs).default(300),
  /** Random extra latency in microseconds. */
  jitterUs: z.int().min(0).max(mostLatencyUs).default(200),
  /** Messages per thousand that get a much longer delay. */
  tailPerMille: z.int().min(0).max(1000).default(5),
});

export const namingFields = {
  /** Must equal the file name without its extension. It names the results directory. */
  name: z
    .string()
    .max(100)
    .regex(/^[a-z0-9-]+$/, 'lower case letters, digits and hyphens'),
  /** What happens and what must hold. `ordeal list` shows the first sentence. */
  description: z.string().min(10),
};

export const randomFaultsSchema = <Name>(kindName: z.ZodType<Name, Name | (string & {})>) =>
  z.strictObject({
    /** Mean time between faults. */
    everyMs: z.int().min(100).max(dayMs),
    /** The fault kinds to choose from. */
    kinds: z.array(kindName).min(1).max(100),
    /** Allowed targets. Default: all kinds of target. */
    targets: z.array(z.string().min(1).max(300)).min(1).max(100).optional(),
    /** The shortest and the longest duration. */
    durationMs: z
      .tuple([z.int().min(0).max(halfDayMs), z.int().min(1).max(halfDayMs)])
      .default([1_000, 12_000]),
  });

export const acceptGapsSchema = (names: readonly string[]): z.ZodArray<z.ZodString> =>
  z
    .array(
      z
        .string()
        .refine(
          (entry) => names.includes(entry.replace(/:.+/s, '')),
          `expected name:subject or name, with the name of a gap (${names.toSorted().join(', ')}). Remove any other entry`,
        ),
    )
    .max(1_000);

/** What the harness reads of a validated scenario. */
export interface BaseScenario {
  readonly name: string;
  readonly description: string;
  readonly phases: z.output<typeof phasesSchema>;
  readonly network: z.output<typeof networkSchema>;
  readonly startDate?: string | undefined;
  readonly plan?: Readonly<Record<string, unknown>> | undefined;
  readonly breaks?: string | undefined;
  readonly mayBreak: readonly string[];
  readonly faults?: { readonly script: readonly unknown[] };
  readonly complete?: boolean | undefined;
  readonly acceptGaps?: readonly string[] | undefined;
}

/** Of every link. */
export function latencyOf({
  latencyUs,
  jitterUs,
  tailPerMille,
}: BaseScenario['network']): LatencyModel {
  return { baseUs: latencyUs, jitterUs, tailUs: latencyUs * 10, tailPerMille };
}

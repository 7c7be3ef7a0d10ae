/** The scenarios and plans of custom systems. */

import * as z from 'zod';
import type { BaseFault } from '../faults/fields.ts';
import { baseFields } from '../faults/fields.ts';
import * as general from '../faults/general-kinds.ts';
import type { Kind } from '../faults/kind.ts';
import { generalGapNames } from '../run/gaps.ts';
import { mostFaults, planFields } from '../scenario/plan.ts';
import {
  acceptGapsSchema,
  namingFields,
  networkSchema,
  phasesSchema,
  randomFaultsSchema,
} from '../scenario/scenario.ts';
import type { System } from '../system.ts';
import type { AnyDefinition } from './definition.ts';

export const generalKinds = new Map<string, Kind>(
  Object.values(general).map((kind) => [kind.name, kind as unknown as Kind]),
);

const kindName = z.enum([...generalKinds.keys()].sort());

const faultSchemas = [...generalKinds.values()].map(({ name, fields }) =>
  z.strictObject({ kind: z.literal(name), ...baseFields, ...fields }),
);

export const generalFaultSchema = z.discriminatedUnion(
  'kind',
  faultSchemas as [(typeof faultSchemas)[number]],
) as unknown as z.ZodType<
  BaseFault,
  z.input<z.ZodObject<typeof baseFields>> & { kind: string } & Record<string, unknown>
>;

export const customPlanSchema = z.strictObject({
  ...planFields,
  /** The name of the system. Plans for Kafka do not have this field. */
  system: z.string().min(1).max(100),
  config: z.unknown().optional(),
  phases: phasesSchema.optional(),
  network: networkSchema.optional(),
  faults: z.array(generalFaultSchema).max(mostFaults),
});

export type CustomPlan = z.output<typeof customPlanSchema>;

export const customScenarioSchema = z.strictObject({
  ...namingFields,
  /** From `system()`. */
  system: z.custom<System & { readonly definition: AnyDefinition }>(
    (given) => typeof (given as System | null)?.generatePlan === 'function',
    'expected the result of system({ … })',
  ),
  /** Validated by the system's `config` schema. */
  config: z.unknown().default({}),
  phases: phasesSchema.extend({ healsIdle: z.literal(false).default(false) }).prefault({}),
  network: networkSchema.prefault({}),
  faults: z
    .strictObject({
      script: z.array(generalFaultSchema).max(1_000).default([]),
      random: randomFaultsSchema(kindName).optional(),
    })
    .prefault({}),
  plan: z.record(z.string(), z.unknown()).optional(),
  breaks: z.string().optional(),
  mayBreak: z.array(z.string()).default([]),
  complete: z.boolean().optional(),
  acceptGaps: acceptGapsSchema(generalGapNames).optional(),
});

/** A validated scenario of a custom system. */
export type SystemScenario = z.output<typeof customScenarioSchema>;
export type SystemScenarioInput = z.input<typeof customScenarioSchema>;

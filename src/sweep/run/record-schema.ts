import * as z from 'zod';
import { isPlainName } from '../files/plain-name.ts';
import { isSeed } from '../seeds.ts';

/** A name that becomes part of a path. */
export const nameSchema = z.string().refine(isPlainName, 'expected a name, not a path');
export const seedSchema = z.string().refine(isSeed, 'expected a seed');

/** The fields of a trial's record that must be right when it comes from a file or a queue. */
export const recordSchema = z.object({
  scenario: nameSchema,
  seed: seedSchema,
  verdict: z.enum(['pass', 'fail', 'inconclusive']),
  reason: z.string().nullable(),
  virtualMs: z.number(),
  wallMs: z.number(),
  operations: z.object({ acknowledged: z.number() }),
  injections: z.record(z.string(), z.object({})),
  faults: z.array(z.object({})),
  violations: z.array(z.object({ property: z.string(), evidence: z.array(z.object({})) })),
});

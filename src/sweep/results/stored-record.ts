/**
 * Validates a stored run, and fills in what earlier releases did not record. Format 1 has the
 * evidence of violations only as text, which the record then carries unchanged.
 */
import * as z from 'zod';
import { toolchainSchema } from '../../services/commands/toolchain.ts';
import { needsStrict, propertyOf } from '../../trial/checks/registry.ts';
import type { FaultReport } from '../../trial/run/result.ts';
import { injectionsOf, type RunRecord, type ViolationReport } from '../../trial/run/result.ts';

const firstViolation = z.object({
  property: z.string(),
  message: z.string(),
  at: z.number(),
  evidence: z.array(z.string()),
});

const fault = z.looseObject({ kind: z.string(), affected: z.array(z.unknown()) });
const violation = z.looseObject({ property: z.string(), about: z.looseObject({}) });

const runSchema = z.looseObject({
  scenario: z.string(),
  seed: z.string(),
  verdict: z.enum(['pass', 'fail', 'inconclusive']),
  reason: z.string().nullable().default(null),
  digest: z.string(),
  toolchain: toolchainSchema.optional(),
  virtualMs: z.number(),
  wallMs: z.number(),
  operations: z.looseObject({ acknowledged: z.number() }),
  points: z.record(z.string(), z.number()).default({}),
  faults: z.array(fault),
  violations: z.array(z.union([violation, firstViolation])),
});

/** Throws a ZodError for anything that is not a run. */
export function storedRecordOf(json: unknown): RunRecord {
  const run = runSchema.parse(json);
  const faults = run.faults as unknown as FaultReport[];
  const violations = run.violations.map((one) => ('about' in one ? one : violationOf(one)));
  // Every trial of a release without `notChecked` was strict.
  const wasStrict =
    !('notChecked' in run) &&
    run.verdict === 'fail' &&
    violations.some(({ property }) => needsStrict(property));
  return {
    injections: injectionsOf(faults),
    ...(wasStrict && { strict: true }),
    ...run,
    faults,
    violations,
  } as unknown as RunRecord;
}

function violationOf(stored: z.output<typeof firstViolation>): ViolationReport {
  const property = stored.property as ViolationReport['property'];
  return {
    property,
    about: {},
    at: stored.at,
    evidence: stored.evidence.map((text) => ({ is: 'text', text })),
    brokeWith: [],
    words: { sentence: propertyOf(property)?.sentence ?? property, said: stored.message },
  };
}

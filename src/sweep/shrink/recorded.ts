/** The start of a shrink from a sweep's result, which saves running the failed trial again. */

import { join } from 'node:path';
import { planName, resultName } from '../results/output.ts';
import { loadPlan } from '../results/plan-file.ts';
import { readResult } from '../results/result-file.ts';
import { currentNote, type KeptResults } from '../results/reuse.ts';
import { isKafkaPlan } from '../systems.ts';
import type { KnownFailure } from './shrink-failure.ts';

/** Undefined unless `results` has a service's failure that the same trial would give now. */
export function recordedFailure(results: KeptResults, strict: boolean): KnownFailure | undefined {
  const { signature, start } = currentNote(results, 'explained') ?? {};
  if (signature === undefined || start === undefined) return undefined;
  const { record } = readResult(join(results.folder, resultName));
  if (record.apacheKafka || record.realTime || (strict && !record.strict)) return undefined;
  const plan = loadPlan(join(results.folder, planName), record.scenario, record.seed);
  // No result lists what the built-in producers sent.
  if (!isKafkaPlan(plan) || plan.workload.producers > 0) return undefined;
  return { ...start, signature, plan, record, sent: [], isRecorded: true };
}

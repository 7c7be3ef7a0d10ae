import type { JobResult } from '../workers/job.ts';

/** Faults and violations of passing runs that a sweep keeps in memory. */
const mostEntries = 100_000;

/**
 * Returns a function that gives what a sweep keeps of each result. Past `most` entries, a passing
 * run keeps only its counts and one case of each expected violation.
 */
export function shortener(most = mostEntries): (result: JobResult) => JobResult {
  let entries = 0;
  return (result) => {
    const { verdict, faults, violations } = result.record;
    if (verdict !== 'pass') return result;
    entries += faults.length + violations.length;
    return entries > most ? brief(result) : result;
  };
}

function brief(result: JobResult): JobResult {
  const { record } = result;
  const cases = new Map(record.violations.toReversed().map((one) => [one.property, one]));
  return {
    ...result,
    record: { ...record, faults: [], violations: [...cases.values()].toReversed() },
  };
}

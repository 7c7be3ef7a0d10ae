import { isAllowedLoss } from '../../report/anomalies.ts';
import { CheckedSum } from '../../report/checked.ts';
import type { TrialResponse } from '../trial/request.ts';

/** Faults and violations of passing runs that a sweep keeps in memory, and as many counts. */
const mostEntries = 100_000;

/**
 * Returns a function that gives what a sweep keeps of each result. Past `most` entries, a passing
 * run keeps only its totals, its allowed losses and one case of each expected violation.
 */
export function shortener(most = mostEntries): (result: TrialResponse) => TrialResponse {
  let entries = 0;
  let counts = 0;
  let partitions = 0;
  const withoutCounts = countsRemover();
  return (result) => {
    const { verdict, faults, violations, exercised = {}, anomalies = [] } = result.record;
    if (verdict !== 'pass') return result;
    entries += faults.length + violations.length;
    counts += Object.keys(exercised).length + anomalies.length;
    for (const { records } of result.record.partitionLoad ?? []) partitions += records.length;
    const slim = partitions > most ? withoutLoad(result) : result;
    const kept = entries > most ? brief(slim) : slim;
    return counts > most ? withoutCounts(kept) : kept;
  };
}

/** One result in so many carries the counts of all of them, which keeps the journal small. */
export const countsBatch = 100;

function countsRemover(): (result: TrialResponse) => TrialResponse {
  let sum = new CheckedSum();
  let trials = 0;
  return (result) => {
    sum.addTrial(result.record);
    const counts = ++trials % countsBatch === 0 ? sum.total : null;
    if (counts !== null) sum = new CheckedSum();
    const { exercised: _, notChecked: __, anomalies = [], ...record } = result.record;
    return { ...result, record: { ...record, anomalies: anomalies.filter(isAllowedLoss) }, counts };
  };
}

/** The results of a journal without those whose counts it lacks. These run again. */
export function withAllCounts(results: readonly TrialResponse[]): TrialResponse[] {
  const last = results.findLastIndex(({ counts }) => counts != null);
  return results.filter(({ counts }, at) => counts !== null || at < last);
}

/** The sum over results that `withAllCounts` has returned. */
export function countsOf(results: readonly TrialResponse[]): CheckedSum {
  const sum = new CheckedSum();
  for (const { record, counts } of results) {
    if (counts === undefined) sum.addTrial(record);
    else if (counts !== null) sum.add(counts);
  }
  return sum;
}

function withoutLoad(result: TrialResponse): TrialResponse {
  const { partitionLoad: _, ...record } = result.record;
  return { ...result, record };
}

function brief(result: TrialResponse): TrialResponse {
  const { record } = result;
  const cases = new Map(record.violations.toReversed().map((one) => [one.property, one]));
  return {
    ...result,
    record: { ...record, faults: [], violations: [...cases.values()].toReversed() },
  };
}

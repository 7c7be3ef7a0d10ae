import type { Violation } from '../../kafka-suite/checks/contract.ts';
import { propertyLabel } from '../../kafka-suite/checks/names.ts';
import type { PropertyName } from '../../kafka-suite/checks/registry.ts';
import type { History } from '../../kafka-suite/history/history.ts';
import type { Verdict } from './result.ts';

/** The verdict of a finished trial, and why where the violations alone do not say it. */
export function verdictOf(trial: {
  readonly violations: readonly Violation[];
  readonly expected: PropertyName | null;
  /** What the clients are known to break. */
  readonly known?: readonly PropertyName[];
  /** Why the trial could not be carried out; null when it was. */
  readonly reason: string | null;
  readonly history: History;
  /** Why the checks of services saw too little. */
  readonly unchecked?: readonly string[];
}): { verdict: Verdict; reason: string | null } {
  const { violations, expected, reason, history, known = [] } = trial;
  const unexpected = violations.find(
    ({ property }) => property !== expected && !known.includes(property),
  );
  if (unexpected !== undefined) {
    const why =
      expected === null
        ? null
        : `${propertyLabel(unexpected.property)} was violated, but only ` +
          `${propertyLabel(expected)} is expected`;
    return { verdict: 'fail', reason: why };
  }
  if (reason !== null) return { verdict: 'inconclusive', reason };
  // What broke is proof enough, whatever little was done.
  if (violations.some(({ property }) => property === expected))
    return { verdict: 'pass', reason: null };
  const [unchecked] = trial.unchecked ?? [];
  if (unchecked !== undefined) return { verdict: 'inconclusive', reason: unchecked };
  if (!gotAnythingDone(history)) {
    return { verdict: 'inconclusive', reason: whyNothingWasAcknowledged(history) };
  }
  if (expected !== null)
    return {
      verdict: 'fail',
      reason: `expected a violation of ${propertyLabel(expected)}, but there was none`,
    };
  return { verdict: 'pass', reason: null };
}

/** By the workload, or by processes of the scenario's own. */
function gotAnythingDone(history: History): boolean {
  const { acknowledged, othersWrite, operations, observed, processes, records } = history;
  if (acknowledged > 0) return true;
  if (!othersWrite) return false;
  const wasWritten = observed.of('produce').some(({ offset }) => offset >= 0);
  const facts = records.length + processes.reports.length + observed.of('http').length;
  return wasWritten || facts > 0 || operations.all.some(({ outcome }) => outcome === 'ok');
}

/** Names the error that dominated; the earlier one where two are equal. */
function whyNothingWasAcknowledged({ sends }: History): string {
  if (sends.length === 0) return 'nothing was acknowledged: nothing was sent';
  const counts = new Map<string, number>();
  for (const { cause } of sends) {
    const name = cause ?? 'no answer';
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  let [dominant, most] = ['', 0];
  for (const [name, count] of counts) if (count > most) [dominant, most] = [name, count];
  return `nothing was acknowledged: ${most} of ${sends.length} sends ended in ${dominant}`;
}

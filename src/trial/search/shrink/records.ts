import type { Attempts, Failing, Pass } from '../../../harness/search/shrink/attempts.ts';
import { fewest } from '../../../harness/search/shrink/subset.ts';
import type { ScriptedRecord } from '../../../kafka-suite/config/workload.ts';
import { mostScripted } from '../../../kafka-suite/config/workload.ts';
import type { Plan } from '../../scenario/plan.ts';
import { recordsOf } from './lists.ts';

/**
 * Writes down what was sent at a steady rate, record by record, and leaves out what does not
 * matter.
 */
export const fewerRecords: Pass<Plan> = async (failing, attempts) => {
  if (failing.plan.workload.producers === 0) return failing;
  const scripted = await writtenDown(failing, attempts);
  if (scripted === null) return failing;
  return fewest(recordsOf, await thinned(scripted, attempts), attempts);
};

/** One record of so many stays, the first or the second. Few are tried first: they cost little. */
const thinnings = [
  { of: 64, first: 0 },
  { of: 8, first: 0 },
  { of: 2, first: 0 },
  { of: 2, first: 1 },
] as const;

/**
 * Leaves out all but every so many as long as it still fails: what depends on more records behind a
 * fault than before it is lost where a whole stretch goes, and stays where all grow fewer alike.
 */
async function thinned(failing: Failing<Plan>, attempts: Attempts<Plan>): Promise<Failing<Plan>> {
  let best = failing;
  for (;;) {
    const records = recordsOf.read(best.plan);
    const fewer = thinnings
      .filter(({ of }) => of <= records.length)
      .map(({ of, first }) => records.filter((_, at) => at % of === first));
    const found = await attempts.first(fewer.map((some) => recordsOf.write(best.plan, some)));
    if (found === null) return best;
    best = found;
  }
}

function writtenDown(
  failing: Failing<Plan>,
  attempts: Attempts<Plan>,
): Promise<Failing<Plan> | null> | Failing<Plan> {
  const { plan, sent } = failing;
  if (plan.workload.script !== undefined) return failing;
  const candidates: Plan[] = [];
  if (sent.length <= mostScripted)
    candidates.push(recordsOf.write(plan, sent as readonly ScriptedRecord[]));
  return attempts.first(candidates);
}

/**
 * Shrinks a plan that fails: faults first, then what clients do, then the configuration, then time.
 * Each pass gives the next one less to run. What comes out depends on the plan alone, not on how
 * many candidates are tried at once.
 */

import type { Plan } from '../../../kafka-suite/config/plan.ts';
import { differencesOf, valuesOf } from '../../../kafka-suite/search/shrink/defaults.ts';
import {
  activitiesOf,
  faultsOf,
  groupsOfPlan,
  limpOf,
  pointsOf,
  topicsOf,
} from '../../../kafka-suite/search/shrink/lists.ts';
import { numbersOf } from '../../../kafka-suite/search/shrink/numbers.ts';
import { plainerFaultsOf } from '../../../kafka-suite/search/shrink/plainer.ts';
import { fewerRecords } from '../../../kafka-suite/search/shrink/records.ts';
import { lastAlone, neighboursAlone } from './alone.ts';
import { type Attempts, each, type Failing, type Pass } from './attempts.ts';
import { cutAtFailure } from './cut.ts';
import { fewest, type ListOf } from './subset.ts';
import { timesOf } from './times.ts';

const of =
  <T>(list: ListOf<T>, mostParts?: number): Pass =>
  (failing, attempts) =>
    fewest(list, failing, attempts, mostParts);

/** Where no eighth of the faults can go, they matter by chance, and single ones will not either. */
const roughly = 8;

/** As often as it makes anything smaller: else each step would have all other passes run again. */
const whole =
  (pass: Pass): Pass =>
  async (failing, attempts) => {
    let best = failing;
    for (let before: Failing | null = null; before !== best; ) {
      before = best;
      best = await pass(best, attempts);
    }
    return best;
  };

/** What did nothing goes at once. */
const onlyEffective: Pass = async (failing, attempts) => {
  const { plan, result } = failing;
  const effective = new Set(result.faults.flatMap((one) => (one.tookEffect ? one.id : [])));
  if (effective.size === plan.faults.length) return failing;
  const faults = plan.faults.filter((_, id) => effective.has(id));
  return (await attempts.first([{ ...plan, faults }])) ?? failing;
};

/** Beside faults: what else a seed draws, at once where none of it matters. */
const onlyFaults: Pass = async (failing, attempts) => {
  const { activities, limp, points, ...plan } = failing.plan;
  if (activities === undefined && limp === undefined && points === undefined) return failing;
  return (await attempts.first([plan])) ?? failing;
};

export const passes: readonly { readonly about: string; readonly pass: Pass }[] = [
  { about: 'time', pass: cutAtFailure },
  { about: 'faults', pass: onlyFaults },
  { about: 'faults', pass: onlyEffective },
  { about: 'faults', pass: lastAlone },
  { about: 'faults', pass: of(faultsOf, roughly) },
  { about: 'time', pass: cutAtFailure },
  { about: 'groups', pass: of(groupsOfPlan) },
  { about: 'faults', pass: neighboursAlone },
  { about: 'faults', pass: of(faultsOf) },
  { about: 'time', pass: each(timesOf) },
  { about: 'activities', pass: of(activitiesOf) },
  { about: 'delay points', pass: of(pointsOf) },
  { about: 'limping', pass: of(limpOf) },
  { about: 'groups', pass: of(groupsOfPlan) },
  { about: 'records', pass: fewerRecords },
  { about: 'configuration', pass: of(differencesOf) },
  { about: 'configuration', pass: of(topicsOf) },
  { about: 'numbers', pass: each(numbersOf) },
  { about: 'time', pass: each(timesOf) },
  { about: 'the remaining plan', pass: each(plainerFaultsOf) },
  { about: 'values', pass: whole(each(valuesOf)) },
];

/** `onPass` is told what is looked at next, and how small it is by now. */
export async function shrink(
  failing: Failing,
  attempts: Attempts,
  onPass: (about: string, best: Failing) => void = () => {},
): Promise<Failing> {
  let best = failing;
  const others = onlyOthers(attempts, failing.plan);
  for (let before: Failing | null = null; before !== best; ) {
    before = best;
    for (const { about, pass } of passes) {
      onPass(about, best);
      best = await pass(best, others);
    }
  }
  return best;
}

/** A plan that was the smallest before is none again: so it comes to an end. */
function onlyOthers(attempts: Attempts, first: Plan): Attempts {
  const known = new Set([JSON.stringify(first)]);
  return {
    async first(candidates) {
      const others = candidates.filter((plan) => !known.has(JSON.stringify(plan)));
      const found = others.length === 0 ? null : await attempts.first(others);
      if (found !== null) known.add(JSON.stringify(found.plan));
      return found;
    },
  };
}

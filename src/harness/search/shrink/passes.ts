/** Shrink passes that apply to any system. */

import { lastAlone, neighboursAlone } from './alone.ts';
import type { Failing, NamedPass, Pass } from './attempts.ts';
import { each } from './attempts.ts';
import { cutAtFailure } from './cut.ts';
import { activitiesOf, faultsOf, limpOf, pointsOf } from './lists.ts';
import type { ListOf } from './subset.ts';
import { fewest } from './subset.ts';
import { timesOf } from './times.ts';

export const fewer =
  <T, P>(list: ListOf<T, P>, mostParts?: number): Pass<P> =>
  (failing, attempts) =>
    fewest(list, failing, attempts, mostParts);

/** Where no eighth of the faults can go, they matter by chance, and single ones will not either. */
const roughly = 8;

/** As often as it makes anything smaller: else each step would have all other passes run again. */
export const whole =
  <P>(pass: Pass<P>): Pass<P> =>
  async (failing, attempts) => {
    let best = failing;
    for (let before: Failing<P> | null = null; before !== best;) {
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

/** Beside faults: what else a seed generates, at once where none of it matters. */
const onlyFaults: Pass = async (failing, attempts) => {
  const { activities, limp, points, ...plan } = failing.plan;
  if (activities === undefined && limp === undefined && points === undefined) return failing;
  return (await attempts.first([plan])) ?? failing;
};

/** They remove most faults in few runs, and shorten the trial for all later passes. */
export const coarsePasses: readonly NamedPass[] = [
  { about: 'time', pass: cutAtFailure },
  { about: 'faults', pass: onlyFaults },
  { about: 'faults', pass: onlyEffective },
  { about: 'faults', pass: lastAlone },
  { about: 'faults', pass: fewer(faultsOf, roughly) },
  { about: 'time', pass: cutAtFailure },
];

export const finePasses: readonly NamedPass[] = [
  { about: 'faults', pass: neighboursAlone },
  { about: 'faults', pass: fewer(faultsOf) },
  { about: 'time', pass: each(timesOf) },
  { about: 'activities', pass: fewer(activitiesOf) },
  { about: 'delay points', pass: fewer(pointsOf) },
  { about: 'limping', pass: fewer(limpOf) },
];

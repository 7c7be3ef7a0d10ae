/**
 * Every plan that is smaller in one respect, the smallest first: the same that a shrink tries, as a
 * stream for who chooses by himself.
 */
import type { ChangesOf } from '../../../harness/search/shrink/attempts.ts';
import { activitiesOf, faultsOf, limpOf, pointsOf } from '../../../harness/search/shrink/lists.ts';
import type { ListOf } from '../../../harness/search/shrink/subset.ts';
import { shortened } from '../../../harness/search/shrink/subset.ts';
import { timesOf } from '../../../harness/search/shrink/times.ts';
import type { Plan } from '../../scenario/plan.ts';
import { differencesOf, valuesOf } from './defaults.ts';
import { groupsOfPlan, recordsOf, shareGroupsOfPlan, topicsOf } from './lists.ts';
import { numbersOf } from './numbers.ts';
import { plainerFaultsOf } from './plainer.ts';

const lists = [
  faultsOf,
  activitiesOf,
  pointsOf,
  limpOf,
  groupsOfPlan,
  shareGroupsOfPlan,
  recordsOf,
  differencesOf,
  topicsOf,
] as readonly ListOf<unknown, Plan>[];

const changes = [
  timesOf,
  numbersOf,
  plainerFaultsOf,
  valuesOf(differencesOf),
] as readonly ChangesOf<Plan>[];

export function* smaller(plan: Plan): Generator<Plan> {
  const same = JSON.stringify(plan);
  for (const other of changed(plan)) if (JSON.stringify(other) !== same) yield other;
}

function* changed(plan: Plan): Generator<Plan> {
  for (const list of lists) {
    const items = list.read(plan);
    for (let size = items.length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      for (const fewer of shortened(items, size)) yield list.write(plan, fewer);
    }
  }
  for (const changesOf of changes) {
    for (const change of changesOf(plan)) yield* change(plan);
  }
}

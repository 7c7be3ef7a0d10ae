/**
 * Every plan that is smaller in one respect, the smallest first: the same that a shrink tries, as a
 * stream for who chooses by himself.
 */
import type { Plan } from '../../../kafka-suite/config/plan.ts';
import { differencesOf, valuesOf } from '../../../kafka-suite/search/shrink/defaults.ts';
import {
  activitiesOf,
  faultsOf,
  groupsOfPlan,
  limpOf,
  pointsOf,
  recordsOf,
  topicsOf,
} from '../../../kafka-suite/search/shrink/lists.ts';
import { numbersOf } from '../../../kafka-suite/search/shrink/numbers.ts';
import { plainerFaultsOf } from '../../../kafka-suite/search/shrink/plainer.ts';
import type { ChangesOf } from './attempts.ts';
import { type ListOf, shortened } from './subset.ts';
import { timesOf } from './times.ts';

const lists = [
  faultsOf,
  activitiesOf,
  pointsOf,
  limpOf,
  groupsOfPlan,
  recordsOf,
  differencesOf,
  topicsOf,
] as readonly ListOf<unknown>[];

const changes: readonly ChangesOf[] = [timesOf, numbersOf, plainerFaultsOf, valuesOf];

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

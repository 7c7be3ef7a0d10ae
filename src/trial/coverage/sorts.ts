/** The categories of coverage. To add one, define its object and list it in `sorts`. */

import type { Members, Sort } from '../../harness/search/coverage/sort.ts';
import { Tally } from '../../harness/search/coverage/tally.ts';
import { marks } from '../../kafka/marks.ts';
import { kafkaPoints } from '../../kafka/points.ts';
import { targetKinds } from '../../kafka-suite/faults/targets/registry.ts';
import { worldMarks } from '../../sim/marks.ts';
import { properties } from '../checks/registry.ts';
import { faultKinds } from '../faults/registry.ts';
import { isrSteps, quorumSteps, replicaSteps } from './steps.ts';

const membersOf = (rows: readonly (readonly [name: string, means: string])[]): Members =>
  Object.fromEntries(rows.map(([name, means]) => [name, { means }]));

const risk = {
  name: 'risk',
  title: 'properties exercised',
  members: membersOf(properties.map((property) => [property.name, property.risk])),
  shows: 'all',
} as const satisfies Sort;

const sometimes = {
  name: 'sometimes',
  title: 'sometimes',
  members: null,
  shows: 'all',
} as const satisfies Sort;

const mark = {
  name: 'mark',
  title: 'marks',
  members: { ...marks, ...worldMarks },
  shows: 'all',
} as const satisfies Sort;

const quorum = {
  name: 'quorum',
  title: 'quorum transitions',
  members: quorumSteps,
  shows: 'all',
} as const satisfies Sort;

const replica = {
  name: 'replica',
  title: 'replica transitions',
  members: replicaSteps,
  shows: 'all',
} as const satisfies Sort;

const isr = {
  name: 'isr',
  title: 'ISR and elections',
  members: isrSteps,
  shows: 'all',
} as const satisfies Sort;

const error = {
  name: 'error',
  title: 'error codes returned',
  members: null,
  shows: 'all',
} as const satisfies Sort;

/** The coverage category that counts each combination of fault kind, target and outcome. */
const fault = {
  name: 'fault',
  title: 'faults by kind and target',
  members: null,
  shows: 'all',
} as const satisfies Sort;

const kind = {
  name: 'kind',
  title: 'fault kinds that took effect',
  members: membersOf(faultKinds.map(({ name, description }) => [name, description])),
  shows: 'missing',
} as const satisfies Sort;

const target = {
  name: 'target',
  title: 'fault targets that were affected',
  members: membersOf(targetKinds.map(({ form, means }) => [form, means])),
  shows: 'missing',
} as const satisfies Sort;

const point = {
  name: 'point',
  title: 'delay points that fired',
  members: membersOf(Object.entries(kafkaPoints)),
  shows: 'all',
} as const satisfies Sort;

/**
 * The coverage category for how far replicas' logs diverged. `parting.ts` computes its entries,
 * such as `leads: 2 open epochs, 1 parted`: two uncommitted epochs and one diverged replica.
 */
const parting = {
  name: 'parting',
  title: 'depth of log divergence',
  members: null,
  shows: 'all',
} as const satisfies Sort;

/**
 * The coverage category for the results of brokers' and clients' decision functions. `decisions.ts`
 * computes its entries, such as `controller.isSameBroker: false`.
 */
const decision = {
  name: 'decision',
  title: 'rule decisions',
  members: null,
  shows: 'nothing',
} as const satisfies Sort;

/**
 * The coverage category for pairs of consecutive cluster events. It only guides the search of
 * `ordeal hunt`, and no report shows it.
 */
const order = {
  name: 'order',
  title: 'event sequences',
  members: null,
  shows: 'nothing',
} as const satisfies Sort;

/** The coverage of the source files that the services have loaded. */
const ofCode = [
  { name: 'statement', title: 'statements of your code', members: null, shows: 'missing' },
  { name: 'branch', title: 'branches of your code', members: null, shows: 'missing' },
  { name: 'recovery', title: 'catch blocks and retry paths', members: null, shows: 'missing' },
] as const satisfies readonly Sort[];

export const sorts = [
  risk,
  sometimes,
  mark,
  quorum,
  replica,
  isr,
  error,
  fault,
  kind,
  target,
  point,
  parting,
  decision,
  order,
  ...ofCode,
] as const;

export type SortName = (typeof sorts)[number]['name'];

/** The coverage categories for systems other than Kafka, without Kafka's lists of entries. */
const generalSorts: readonly Sort[] = [
  risk,
  sometimes,
  mark,
  fault,
  kind,
  target,
  point,
  order,
].map((one) => ({ ...one, members: null }));

export function tallyFor(
  scenarios: Iterable<{ readonly isKafka: boolean; readonly cluster?: false }>,
): Tally {
  const all = [...scenarios];
  if (all.some(({ isKafka }) => isKafka)) return new Tally(sorts);
  const hasServices = all.some(({ cluster }) => cluster === false);
  return new Tally(hasServices ? [...generalSorts, ...ofCode] : generalSorts);
}

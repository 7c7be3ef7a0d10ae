/** What a sweep checked, by subject instead of by property. */

import { type PropertyName, propertyOf } from '../../trial/checks/registry.ts';
import type { Checked } from '../checked.ts';
import { firstFew } from '../format.ts';
import { printable } from '../printable.ts';

/** A subject counts as checked if one of its properties was exercised while it was guaranteed. */
const subjects: Readonly<Record<string, readonly PropertyName[]>> = {
  'per-partition ordering': ['record-order', 'nonmonotonic-send', 'nonmonotonic-poll'],
  'durability of writes': ['lost-write'],
  'durability of offsets': ['committed-offset-durable'],
  rebalances: ['exclusive-ownership'],
  'share groups': ['share-nothing-skipped'],
  transactions: ['torn-transaction', 'aborted-read', 'exactly-once'],
  'admin operations': ['admin-durable'],
  latency: ['latency-promised'],
  availability: ['availability-promised'],
  'delivery to services': ['service-receives-records'],
  'completeness of outputs': ['flow-at-least-once'],
  'uniqueness of outputs': ['flow-at-most-once'],
  'order of outputs': ['flow-order'],
  'values of outputs': ['flow-content', 'aggregate-result', 'join-result'],
  'handling of inputs': ['input-handled'],
  'assertions of services': ['service-assertions'],
  'recovery of services': ['service-recovers'],
};

/** The built-in subjects, then the user's own properties. The count includes all properties. */
export function subjectsInWords({ exercised }: Checked): string {
  const names = Object.keys(exercised).filter((name) => exercised[name]!.guaranteed > 0);
  const builtIn = Object.entries(subjects).flatMap(([subject, properties]) =>
    properties.some((one) => names.includes(one)) ? subject : [],
  );
  const own = names.filter((name) => propertyOf(name as PropertyName) === undefined);
  const all = own.length === 0 ? builtIn : [...builtIn, printable(firstFew(own, 4))];
  const count = `${names.length} ${names.length === 1 ? 'property' : 'properties'}`;
  return all.length === 0 ? count : `${all.join(', ')} (${count})`;
}

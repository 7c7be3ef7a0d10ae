/** The entries of `acceptGaps`: `name:subject` accepts one subject, and `name` accepts all. */

import type { Gap } from './result.ts';

const narrow = ({ name, subject }: Gap): string =>
  subject === undefined ? name : `${name}:${subject}`;

/** The entry that accepts no other subject. */
export const entryOf = (gap: Gap): string => gap.entry ?? narrow(gap);

export const isAccepted = (gap: Gap, acceptGaps: readonly string[]): boolean =>
  [gap.name, narrow(gap), entryOf(gap)].some((one) => acceptGaps.includes(one));

/** Source text for a scenario. A subject can be any text. */
export function acceptLine(entries: Iterable<string>): string {
  const literals = [...new Set(entries)].map((one) => {
    const text = JSON.stringify(one);
    return /['\\]/.test(text) ? text : `'${one}'`;
  });
  return `acceptGaps: [${literals.join(', ')}]`;
}

/** It describes the first gap of each name. `entries` accept all of `open`. */
export function whyIncomplete(open: readonly Gap[], entries: readonly string[]): string {
  const parts = [...Map.groupBy(open, ({ name }) => name)].map(([name, [first, ...more]]) => {
    const others = more.length === 0 ? '' : ` (and ${more.length} more)`;
    return `${name}: ${first!.message}${others}. ${first!.remedy}.`;
  });
  return `the check is not complete. ${parts.join(' ')} To accept that instead, give the scenario ${acceptLine(entries)}`;
}

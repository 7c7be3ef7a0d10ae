/** Which routes, topics and programs a draft checks, and which it leaves out. */

import { type Draft, isLeftOut } from '../draft.ts';

/** A URL of the load gets its method. */
export function inputName({ loads }: Draft, from: string): string {
  const { method } = loads.find(({ target }) => target === from) ?? {};
  return method === undefined ? from : `${method} ${from}`;
}

/** Each input with where it is known to write. */
export const checkedIn = (draft: Draft): Map<string, readonly string[]> =>
  new Map([
    ...draft.flows.map(({ input }) => [input, []] as const),
    ...Object.entries(draft.handled).map(([from, to]) => [inputName(draft, from), to] as const),
  ]);

export function leftOutOf(draft: Draft): [name: string, why: string][] {
  const checked = checkedIn(draft);
  const programs = draft.services.filter((one) => isLeftOut(draft, one));
  return [
    ...programs.map(({ name }): [string, string] => [`program ${name}`, 'it did not run']),
    // A verdict names only the first few.
    ...Object.entries(draft.reasons)
      .filter(([name]) => !checked.has(name))
      .sort(([a], [b]) => Number(a.startsWith('GET ')) - Number(b.startsWith('GET '))),
  ];
}

/** Members of `Deno` and `Bun` that the simulated machine does not have. */
import { RefusedError } from '../loader/refused.ts';

/** Names, separated by spaces, and a note or advice for them. */
export type MemberGroups = readonly (readonly [names: string, text: string])[];

export const namesIn = (groups: MemberGroups): string[] =>
  groups.flatMap(([names]) => names.split(' '));

/** It can be imported and passed around. Calling it, or any member of it, throws. */
export function refusing(name: string, advice: string): unknown {
  const fail = (): never => {
    throw new RefusedError(name, advice);
  };
  return new Proxy(class {}, {
    apply: fail,
    construct: fail,
    get(target, key) {
      if (key === Symbol.toPrimitive) return fail;
      if (typeof key === 'symbol' || key === 'then' || key in target)
        return Reflect.get(target, key);
      return refusing(`${name}.${key}`, advice);
    },
  });
}

export function refusedMembers(owner: string, groups: MemberGroups): Record<string, unknown> {
  return Object.fromEntries(
    groups.flatMap(([names, advice]) =>
      names.split(' ').map((name) => [name, refusing(`${owner}.${name}`, advice)]),
    ),
  );
}

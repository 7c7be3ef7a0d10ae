/** Members of `Deno` and `Bun` that the simulated machine does not have. */
import { extname, isInstalled } from '../../base/paths.ts';
import { RefusedError, refusedImport } from '../loader/refused.ts';
import type { Resolved } from '../loader/resolve.ts';

/** Names, separated by spaces, and a note or advice for them. */
export type MemberGroups = readonly (readonly [names: string, text: string])[];

export const namesIn = (groups: MemberGroups): string[] =>
  groups.flatMap(([names]) => names.split(' '));

/** It can be imported and passed around. Calling it, or any member of it, throws. */
export function refusing(
  name: string,
  advice: string,
  nameOf = (key: string): string => `${name}.${key}`,
): unknown {
  const fail = (): never => {
    throw new RefusedError(name, advice);
  };
  return new Proxy(class {}, {
    apply: fail,
    construct: fail,
    get(target, key) {
      if (key === Symbol.toPrimitive) return fail;
      if (typeof key === 'symbol' || key === 'then' || key === '__esModule' || key in target)
        return Reflect.get(target, key);
      return refusing(nameOf(key), advice);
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

/** Deno and Bun can import text and other assets, which the loader would run as JavaScript. */
export function codeOnly(found: Resolved): Resolved {
  if (found.is !== 'file' || isInstalled(found.path)) return found;
  const extension = extname(found.path);
  if (/^(\.([cm]?[jt]sx?|json|node))?$/.test(extension)) return found;
  throw refusedImport(`importing a ${extension} file`, 'read the file with node:fs');
}

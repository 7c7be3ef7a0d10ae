/** The names that a source takes from outside itself. It is parsed only when text cannot tell. */
import { type FreeNames, fastGlobals } from './global-scope.ts';
import { implicitGlobals } from './script-syntax.ts';

/** What the text of a direct `eval` may need once it is rewritten. */
const evalHelpers = ['__eval', '__this', '__spins', '__localized', '__localizedIfAny'];
const helpers = ['__probe', '__counts', '__loops', ...evalHelpers];
const mention = new RegExp(
  `(?<![\\w$])(${[...fastGlobals, ...helpers].join('|')})(?![\\w$])(\\s*(?:\\|\\||\\?\\?)?=(?![=>]))?`,
  'g',
);

/** The parameters of a file. A global that it may assign is none, so all files see the write. */
export function parametersOf(code: string): string[] {
  const [named, assigned] = [new Set<string>(), new Set<string>()];
  for (const { 1: name, 2: assignment, index } of code.matchAll(mention)) {
    const isMember = code[index - 1] === '.' && code[index - 2] !== '.';
    if (!isMember) (assignment === undefined ? named : assigned).add(name!);
  }
  if (named.has('__eval')) for (const name of evalHelpers) named.add(name);
  return [...named].filter((name) => !assigned.has(name));
}

export function freeNamesOf(code: string, isScript: boolean): FreeNames {
  let implicit: ReadonlySet<string> | undefined;
  const word = (name: string): string => `${name.replaceAll('$', '\\$')}(?![\\w$])`;
  const isTested = remembered((name) => new RegExp(`typeof[\\s(]+${word(name)}`).test(code));
  const isCreated = remembered((name) => {
    if (!isScript) return false;
    if (isTested(name) && !new RegExp(`(?<![\\w$.])${word(name)}\\s*=[^=>]`).test(code)) {
      return false;
    }
    implicit ??= implicitGlobals(code);
    return implicit.has(name);
  });
  return { isTested, isCreated };
}

function remembered(find: (name: string) => boolean): (name: string) => boolean {
  const found = new Map<string, boolean>();
  return (name) => found.get(name) ?? found.set(name, find(name)).get(name)!;
}

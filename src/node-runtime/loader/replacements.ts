/** The `modules` option: a package, wherever it is imported, is another package or a file. */
import { basename } from '../../base/paths.ts';
import { isBuiltin } from './builtin-names.ts';
import { absolutePath, isFile, realPath } from './package-files.ts';
import { isUnresolved, packageName, type Resolved, type resolve, type Way } from './resolve.ts';

export type Replacements = Readonly<Record<string, string | URL>>;

const isPath = (text: string): boolean => /^(\.{0,2}\/|file:)/.test(text);

/** Throws if a replacement does not resolve. Packages are resolved from the entry. */
export function withReplacements(
  plain: typeof resolve,
  modules: Replacements,
  entry: string,
  onUse?: (name: string, message: string) => void,
): typeof resolve {
  const targets = new Map(Object.entries(modules).map(([name, to]) => [name, String(to)]));
  if (targets.size === 0) return plain;
  const find = (target: string, way: Way): Resolved => {
    if (isPath(target)) return { is: 'file', path: realPath(absolutePath(target)) };
    try {
      return plain(target, entry, way);
    } catch {
      return plain(target, entry, way === 'import' ? 'require' : 'import');
    }
  };
  for (const [name, target] of targets) check(name, target, find);
  return (specifier, from, way) => {
    const name = targets.has(specifier) ? specifier : (packageName.exec(specifier)?.[1] ?? '');
    const target = targets.get(name);
    const inside = specifier.slice(name.length);
    if (target === undefined || (isPath(target) && inside !== ''))
      return plain(specifier, from, way);
    const found = find(target + inside, way);
    // A replacement may wrap the original.
    if (found.is === 'file' && found.path === from) return plain(specifier, from, way);
    onUse?.(name, `${isPath(target) ? basename(target) : target} ran in place of ${name}.`);
    return found;
  };
}

function check(name: string, target: string, find: (target: string, way: Way) => Resolved): void {
  const fail = (problem: string): never => {
    throw new Error(`modules['${name}']: ${problem}`);
  };
  if (name === '' || isPath(name) || isBuiltin(name)) {
    fail('only a package can be replaced. Name the package as the service imports it.');
  }
  if (isPath(target) && !isFile(absolutePath(target))) {
    fail(`${absolutePath(target)} is not a file. Check the path.`);
  }
  try {
    find(target, 'require');
  } catch (error) {
    if (!isUnresolved(error)) throw error;
    fail(`the service cannot import '${target}'. Install that package, or give the URL of a file.`);
  }
}

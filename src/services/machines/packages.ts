/** Finds the packages that a dependency runs on. */
import { absolutePath, readText } from '../../node-runtime/loader/package-files.ts';
import { packageAround, resolve } from '../../node-runtime/loader/resolve.ts';

/** The file that `require(specifier)` loads from Ordeal's own location; null if there is none. */
function peerFile(specifier: string): string | null {
  // Named as JavaScript: from a `.ts` file, resolving would load the compiler and a tsconfig.
  const from = absolutePath(import.meta.url).replace(/\.ts$/, '.js');
  try {
    const found = resolve(specifier, from, 'require');
    return found.is === 'file' ? found.path : null;
  } catch {
    return null;
  }
}

export const peerDirectory = (name: string): string => packageAround(peerFile(name)!)!.directory;

export const peerVersion = (name: string): string =>
  JSON.parse(readText(`${peerDirectory(name)}/package.json`)).version;

/** What to install, or null if nothing is missing. */
export function missingPackages(kind: string, packages: readonly string[]): string | null {
  const missing = packages.filter((name) => peerFile(name) === null).join(' ');
  return missing === '' ? null : `${kind}() needs a package: run npm install --save-dev ${missing}`;
}

/** The versions of packages whose JavaScript can run on the stand-in for their native addon. */
import { refusedImport } from '../loader/refused.ts';
import { packageAround } from '../loader/resolve.ts';

const oldest = new Map<string, readonly [major: number, minor: number]>([['node-rdkafka', [2, 9]]]);

/** The refusal of the package that has this file. Null unless it is too old for its stand-in. */
export function refusalOfOldPackage(path: string): Error | null {
  const { name = '', version = '' } = packageAround(path) ?? {};
  const needed = oldest.get(name);
  if (needed === undefined) return null;
  const [major = Number.NaN, minor = Number.NaN] = version.split('.', 2).map(Number.parseFloat);
  if (!(major < needed[0] || (major === needed[0] && minor < needed[1]))) return null;
  return refusedImport(
    `the native addon of ${name} ${version}`,
    `install ${name} ${needed.join('.')} or later, or run the service as a real process`,
  );
}

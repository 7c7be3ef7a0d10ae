/** The versions of packages whose JavaScript can run on the stand-in for their native addon. */
import { refusedImport } from '../loader/refused.ts';
import { packageAround } from '../loader/resolve.ts';

const oldest = new Map<string, readonly [major: number, minor: number]>([
  ['node-rdkafka', [2, 9]],
  ['@prisma/client', [5, 11]],
]);

/** The refusal of the package that has this file. Null unless it is too old for its stand-in. */
export function refusalOfOldPackage(path: string): Error | null {
  const { name = '', version = '' } = packageAround(path) ?? {};
  const needed = oldest.get(name);
  if (needed === undefined || !isOlder(version, ...needed)) return null;
  return refusedImport(
    `the native addon of ${name} ${version}`,
    `install ${name} ${needed.join('.')} or later, or run the service as a real process`,
  );
}

/** False for a version that has no numbers. */
export function isOlder(version: string, major: number, minor: number): boolean {
  const [first = Number.NaN, second = Number.NaN] = version.split('.', 2).map(Number.parseFloat);
  return first < major || (first === major && second < minor);
}

/** Checks a test library when its adapter is used. A peer range would block the installation. */
import { InvalidInputError } from '../harness/scenario/input-error.ts';

/** `oldest` is `major.minor`. */
export function checkLibraryVersion(name: string, installed: string, oldest: string): void {
  const [major = 0, minor = 0] = installed.split('.').map(Number);
  const [oldestMajor = 0, oldestMinor = 0] = oldest.split('.').map(Number);
  if ((major - oldestMajor || minor - oldestMinor) >= 0) return;
  throw new InvalidInputError(
    `ordeal/${name} needs ${name} ${oldest} or later, but ${installed} is installed: upgrade it, or use trial() from 'ordeal'`,
  );
}

/**
 * Whether something that a flow's `read` gets was there before the trial. `shown` is what it gets,
 * and `originals` are the places at which the host or an image may have the same path.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isFolder, isPlainFile } from './root.ts';

/** For a file, whether an original is not empty. For a folder, whether any file in it is such. */
export function hadContent(shown: string, originals: readonly string[]): boolean {
  if (isPlainFile(shown))
    return originals.some((one) => isPlainFile(one) && statSync(one).size > 0);
  const folders = originals.filter(isFolder);
  if (folders.length === 0 || !isFolder(shown)) return false;
  return readdirSync(shown).some((name) =>
    hadContent(
      join(shown, name),
      folders.map((one) => join(one, name)),
    ),
  );
}

/** Whether a folder lists a name that an original has. A name such as `.gitkeep` is no record. */
export const hadNames = (shown: string, originals: readonly string[]): boolean =>
  isFolder(shown) &&
  readdirSync(shown).some(
    (name) => !name.startsWith('.') && originals.some((one) => existsSync(join(one, name))),
  );

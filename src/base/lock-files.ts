/** The lock files of the package managers. */
import { LOCKS } from 'package-manager-detector/constants';

/** The names of `manager`'s lock files, the preferred name first. Excludes workspace files. */
export const lockFilesOf = (manager: string): string[] =>
  Object.keys(LOCKS)
    .filter((file) => LOCKS[file] === manager && !file.includes('workspace'))
    .sort();

/** The lock files of the package managers. */
import { LOCKS } from 'package-manager-detector/constants';

/** The file that `manager` prefers comes first. A workspace file locks nothing. */
export const lockFilesOf = (manager: string): string[] =>
  Object.keys(LOCKS)
    .filter((file) => LOCKS[file] === manager && !file.includes('workspace'))
    .sort();

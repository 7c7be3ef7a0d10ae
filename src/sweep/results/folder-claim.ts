import { containerHost } from '../../processes/container/host.ts';
import { LockedError, lockDirectory } from '../../real/lock.ts';
import { UsageError } from '../exit.ts';
import { makeFolder } from '../files/make-folder.ts';
import { problemOf } from '../files/problem.ts';

export interface FolderClaim {
  /** Why results cannot be kept there; null when they can. */
  readonly problem: string | null;
  release(): void;
}

/** What makes a path no folder for anybody, as opposed to one that cannot be written at present. */
const wrongPath = new Set(['EEXIST', 'ENOTDIR', 'ENAMETOOLONG', 'EINVAL', 'ELOOP', 'ENOENT']);

/**
 * Makes the folder for a sweep's results and locks it, so that of two sweeps at once neither
 * overwrites the other's. Throws a UsageError for a path that can be no folder, and for a folder
 * that is taken.
 */
export function claimFolder(folder: string): FolderClaim {
  try {
    makeFolder(folder);
    // The host cannot see a lock in Docker's virtual machine, so the outer command holds it.
    return { problem: null, release: containerHost ? () => {} : lockDirectory(folder).release };
  } catch (error) {
    if (error instanceof LockedError)
      throw new UsageError(
        `--output-dir: another run is writing to ${folder}: wait for it, or use another directory`,
      );
    const { code, message } = error as NodeJS.ErrnoException;
    if (wrongPath.has(code ?? '')) throw new UsageError(`--output-dir: ${message}`);
    return { problem: problemOf(error), release: () => {} };
  }
}

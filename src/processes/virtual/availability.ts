/** Whether a scenario's processes can run on the virtual clock. It is tried once, by doing so. */

import { getOrCreate } from '../../base/collections.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { HasMachines } from '../../services/context/machines.ts';
import { remedyFor, requireLayerFolder, withCause } from '../doctor/remedy.ts';
import { isFolder } from '../files/root.ts';
import { cwdOf } from '../launch.ts';
import { otherUserOf, type User, userProblem } from '../user.ts';
import { Workspace } from '../workspace.ts';
import { canExecute, supervisorPath } from './executable.ts';
import { Sandbox } from './sandbox.ts';

/** By user, and by directory, because not every file system can be part of an overlay. */
const known = new Map<string, string | null>();

/** Throws InvalidInputError, with the remedy of `doctor`, if the virtual clock is unavailable. */
export function requireSupervisor({ machines }: HasMachines): void {
  const folders = Object.values(machines).flatMap((one) => (one.command ? cwdOf(one) : []));
  // The `user` of an image is emulated. `checkCommands` rejects one that root cannot become.
  const user = Object.values(machines)
    .map((one) => (one.image === undefined ? otherUserOf(one) : undefined))
    .find((one) => one && userProblem(one) === null);
  const failure = supervisorFailure(folders.find(isFolder) ?? '/', user);
  if (failure !== null)
    throw new InvalidInputError(
      `no real process was started, because the supervisor cannot run here (${failure}): ${remedyFor(failure)}`,
    );
  requireLayerFolder();
}

export function supervisorFailure(cwd: string, user?: User): string | null {
  return getOrCreate(known, JSON.stringify([cwd, user]), () => {
    try {
      probe(cwd, user);
      return null;
    } catch (error) {
      return withCause((error as Error).message || 'it ended without a message');
    }
  });
}

function probe(cwd: string, user: User | undefined): void {
  if (!canExecute(supervisorPath())) throw new Error(`${supervisorPath()} cannot be executed`);
  const workspace = new Workspace();
  const launch = { words: ['/bin/sh', '-c', 'echo'], env: {} };
  try {
    const parts = { workspace, machine: 'probe', settings: { cwd }, launches: [launch] };
    const alone = { usesHostFiles: false, below: [], startDateMs: 0, inherits: false };
    const link = new Sandbox({ ...parts, ...alone, user }).start(launch, 0);
    const messages = link.run(0);
    link.close();
    if (!messages.some(({ type, value }) => type === 'exit' && value === 0))
      throw new Error(
        messages
          .map(({ bytes }) => bytes)
          .join('')
          .trim(),
      );
  } finally {
    void workspace.close();
  }
}

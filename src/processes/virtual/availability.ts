/** Whether a scenario's processes can run on the virtual clock. It is tried once, by doing so. */

import { getOrCreate } from '../../base/collections.ts';
import type { HasMachines } from '../../services/machines/schema.ts';
import { remedyFor, withCause } from '../doctor/remedy.ts';
import { isFolder } from '../files/root.ts';
import { cwdOf } from '../launch.ts';
import { otherUserOf, type User, userProblem } from '../user.ts';
import { Workspace } from '../workspace.ts';
import { canExecute, supervisorPath } from './executable.ts';
import { Sandbox } from './sandbox.ts';

/** By user, and by directory, because not every file system can be part of an overlay. */
const known = new Map<string, string | null>();

/** Null if they can. A trial has one clock, so one machine decides for all. */
export const whyRealTime = (given: HasMachines): string | null =>
  whyAskedFor(given) ?? whyFallback(given);

function whyAskedFor({ machines }: HasMachines): string | null {
  for (const [name, machine] of Object.entries(machines))
    for (const field of ['realTime', 'realNetwork'] as const)
      if (machine[field]) return `${name} sets ${field}`;
  return process.env.ORDEAL_REAL_TIME === '1' ? 'ORDEAL_REAL_TIME is set' : null;
}

/** Why they run in real time, although nobody has asked for that. Null if they do not. */
export function whyFallback(given: HasMachines): string | null {
  if (whyAskedFor(given) !== null) return null;
  const { machines } = given;
  const folders = Object.values(machines).flatMap((one) => (one.command ? cwdOf(one) : []));
  // The `user` of an image is emulated. `checkCommands` rejects one that root cannot become.
  const user = Object.values(machines)
    .map((one) => (one.image === undefined ? otherUserOf(one) : undefined))
    .find((one) => one && userProblem(one) === null);
  return whyNoSupervisor(folders.find(isFolder) ?? '/', user);
}

/** Null if it can run. The text ends with the remedy. */
export function whyNoSupervisor(cwd: string, user?: User): string | null {
  const failure = supervisorFailure(cwd, user);
  return failure && `the supervisor cannot run here (${failure}): ${remedyFor(failure)}`;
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

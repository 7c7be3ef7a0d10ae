/** Whether this host can isolate a process. It is tried once, by doing so. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { remedyFor, requireLayerFolder, withCause } from '../doctor/remedy.ts';
import { Root } from '../files/root.ts';
import { Workspace } from '../workspace.ts';
import { Namespace, type Privilege } from './namespace.ts';
import { tool } from './shell.ts';

/** `failure` is the error of the probe. */
export type Isolation = { readonly privilege: Privilege } | { readonly failure: string };

/** For processes in real time. Throws InvalidInputError. */
export async function requireIsolation(): Promise<Privilege> {
  const available = await isolation();
  if ('failure' in available)
    throw new InvalidInputError(
      `no real process was started, because namespaces are unavailable (${available.failure}): ${remedyFor(available.failure)}. Only a machine with realNetwork: true and hostFiles: true runs without them`,
    );
  requireLayerFolder();
  return available.privilege;
}

/** By PATH, which decides which tools are found. */
const known = new Map<string | undefined, Promise<Isolation>>();

export function isolation(): Promise<Isolation> {
  const { PATH } = process.env;
  if (!known.has(PATH)) known.set(PATH, probe());
  return known.get(PATH)!;
}

async function probe(): Promise<Isolation> {
  if (process.platform !== 'linux') return { failure: 'only Linux has namespaces' };
  const workspace = new Workspace();
  const privileges: Privilege[] = process.getuid!() === 0 ? ['root', 'user'] : ['user'];
  let failure = '';
  try {
    for (const privilege of privileges) {
      const root = new Root(() => workspace.numberedFolder(), ['/tmp']);
      const namespace = new Namespace({ workspace, privilege, root, onConnect() {} });
      try {
        tryUnshare(privilege);
        await namespace.start();
        const [program, ...args] = namespace.enter(['/bin/sh', '-c', ':'], '/');
        const [code] = await once(spawn(program!, args, { stdio: 'ignore' }), 'exit');
        if (code === 0) return { privilege };
        failure = 'nsenter or unshare failed: they must be of util-linux 2.35 or later';
      } catch (error) {
        failure = withCause((error as Error).message);
      } finally {
        await namespace.close();
      }
    }
    return { failure };
  } finally {
    await workspace.close();
  }
}

/** It comes first, because where the kernel denies namespaces, no further program would help. */
function tryUnshare(privilege: Privilege): void {
  const words = [privilege === 'root' ? '-nm' : '-rnm', '/bin/sh', '-c', ':'];
  const env = { ...process.env, LC_ALL: 'C' };
  const { status, stderr } = spawnSync(tool('unshare'), words, { env, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr?.trim().split('\n').at(-1) || 'unshare failed');
}

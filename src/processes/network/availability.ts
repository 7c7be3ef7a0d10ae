/** Whether this host can isolate a process. It is tried once, by doing so. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Root } from '../files/root.ts';
import { Workspace } from '../workspace.ts';
import { Namespace, type Privilege } from './namespace.ts';

export type Isolation = { readonly privilege: Privilege } | { readonly whyNot: string };

/** By PATH, which decides which tools are found. */
const known = new Map<string | undefined, Promise<Isolation>>();

export function isolation(): Promise<Isolation> {
  const { PATH } = process.env;
  if (!known.has(PATH)) known.set(PATH, probe());
  return known.get(PATH)!;
}

async function probe(): Promise<Isolation> {
  if (process.platform !== 'linux') return { whyNot: 'only Linux has namespaces' };
  const workspace = new Workspace();
  const privileges: Privilege[] = process.getuid!() === 0 ? ['root', 'user'] : ['user'];
  let whyNot = '';
  try {
    for (const privilege of privileges) {
      const root = new Root(() => workspace.numberedFolder(), ['/tmp']);
      const namespace = new Namespace({ workspace, privilege, root, onConnect() {} });
      try {
        await namespace.start();
        const [program, ...args] = namespace.enter(['/bin/sh', '-c', ':'], '/');
        const [code] = await once(spawn(program!, args, { stdio: 'ignore' }), 'exit');
        if (code === 0) return { privilege };
        whyNot = 'nsenter or unshare failed: they must be of util-linux 2.35 or later';
      } catch (error) {
        whyNot = `namespaces are unavailable (${(error as Error).message})`;
      } finally {
        await namespace.close();
      }
    }
    return { whyNot };
  } finally {
    await workspace.close();
  }
}

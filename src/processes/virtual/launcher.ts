/** Starts the supervisors of one trial. native/launcher.c says why this process does not fork. */

import { execFileSync, spawn } from 'node:child_process';
import { getOrCreate } from '../../base/collections.ts';
import { findProgram } from '../launch.ts';
import type { Workspace } from '../workspace.ts';
import { supervisorPath } from './executable.ts';
import { Link, type Starter } from './link.ts';

/** By workspace, and then by prefix. */
const launchers = new WeakMap<Workspace, Map<string, Link>>();

/** `prefix` is a command that runs the supervisor, such as one that enters a namespace. */
export function startSupervisor(workspace: Workspace, prefix: readonly string[] = []): Link {
  const own = getOrCreate(launchers, workspace, () => new Map<string, Link>());
  const launcher = getOrCreate(own, prefix.join(' '), () => {
    const link = new Link(workspace.numberedFolder(), spawning(prefix));
    workspace.beforeClose(() => link.close());
    return link;
  });
  const request = (type: 'fifos' | 'fork') => (to: string, from: string) => {
    launcher.send(type, 0, 0, Buffer.from(`${to}\0${from}\0`));
    const last = launcher.flush().at(-1)!;
    if (last.type !== 'idle') throw new Error(`no supervisor could be started: ${last.bytes}`);
  };
  return new Link(workspace.numberedFolder(), {
    makeFifos: request('fifos'),
    start: request('fork'),
  });
}

const spawning = (prefix: readonly string[]): Starter => ({
  makeFifos(...paths) {
    execFileSync(findProgram('mkfifo', '/', `/usr/bin:${process.env.PATH}`) ?? 'mkfifo', paths);
  },
  start(...paths) {
    const [program, ...args] = [...prefix, supervisorPath(), '--launcher', ...paths];
    const child = spawn(program!, args, { detached: true, stdio: ['ignore', 'ignore', 'inherit'] });
    child.on('error', () => {}).unref();
    if (child.pid === undefined) throw new Error(`${supervisorPath()} could not be started`);
  },
});

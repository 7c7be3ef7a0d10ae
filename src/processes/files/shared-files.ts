/**
 * One overlay of each folder for all processes of a trial. Two mounts of its layers would share
 * neither locks nor caches, so a process holds one mount namespace, from which all others descend.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { remedyFor } from '../doctor/remedy.ts';
import { findTool } from '../launch.ts';
import { canKeepUsers, keepUsersIn } from '../user-namespace.ts';
import type { Workspace } from '../workspace.ts';
import {
  isBelowForeign,
  isWithin,
  type Layers,
  overlayOptions,
  type SharedViews,
  type Stack,
} from './root.ts';

const tool = (name: string): string => findTool(name) ?? name;

export class SharingError extends InvalidInputError {
  readonly failure: string;

  constructor(failure: string) {
    super(
      `sharedFiles: this host cannot mount a shared overlay (${failure}): ${remedyFor(failure)}, or set hostFiles: true on each machine`,
    );
    this.failure = failure;
  }
}

const failureOf = (program: string, error = `${program} of util-linux failed`): SharingError =>
  new SharingError(findTool(program) ? error : `${program} is missing`);

export class SharedFiles implements SharedViews {
  /** Their /tmp. */
  readonly temporary: string;
  readonly #workspace: Workspace;
  /** By the host's folder, where its overlay is mounted. */
  readonly #views = new Map<string, string>();
  /** By the folder where an overlay is mounted. */
  readonly #layers = new Map<string, Layers>();
  readonly #needsUser = spawnSync(tool('unshare'), ['-m', tool('true')]).status !== 0;
  /** Whether `prefix` enters a user namespace with all users, in which root has all capabilities. */
  readonly keepsUsers: boolean = this.#needsUser && canKeepUsers();
  /** The folders whose views show only their top level. */
  readonly #shallow = new Set<string>();
  readonly #holder: ChildProcess;

  constructor(workspace: Workspace) {
    this.#workspace = workspace;
    this.temporary = workspace.numberedFolder();
    chmodSync(this.temporary, 0o1777);
    const kinds = this.keepsUsers ? '-Um' : this.#needsUser ? '-rm' : '-m';
    const words = [kinds, '/bin/sh', '-c', 'echo; read _'];
    this.#holder = spawn(tool('unshare'), words, {
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
  }

  /** Call it at once. Throws InvalidInputError. */
  async start(): Promise<void> {
    const started = once(this.#holder.stdout!, 'data').then(() => true);
    const ended = once(this.#holder, 'exit').catch(String);
    if ((await Promise.race([started, ended])) !== true) throw failureOf('unshare');
    if (this.keepsUsers) keepUsersIn(this.#holder.pid!);
    const [program, ...args] = [...this.prefix, tool('true')];
    if (spawnSync(program!, args).status !== 0) throw failureOf('nsenter');
  }

  /** The words before a command that must see the overlays. It runs as the present user. */
  get prefix(): string[] {
    const ids = [`--map-user=${process.getuid!()}`, `--map-group=${process.getgid!()}`];
    const isMapped = this.#needsUser && !this.keepsUsers;
    return [...this.#entering, ...(isMapped ? [tool('unshare'), ...ids] : [])];
  }

  /** Where the overlay of `source` is. If it is refused: null if it `mayFail`, or else it throws. */
  viewOf(source: string, layers: Layers, mayFail: boolean): string | null {
    if (this.#views.has(source)) return this.#views.get(source)!;
    const view = this.#workspace.numberedFolder();
    const options = overlayOptions(layers, this.#workspace.numberedFolder());
    const [program, ...args] = [...this.#entering, tool('mount'), '-nt', 'overlay', '-o', options];
    const { status, stderr } = spawnSync(program!, [...args, source, view]);
    if (status !== 0 && mayFail) return null;
    if (status !== 0)
      throw failureOf('mount', `overlay mount of ${source}: ${stderr}`.split('\n')[0]);
    this.#views.set(source, view);
    this.#layers.set(view, layers);
    if (layers.lower.at(-1) !== source) this.#shallow.add(source);
    return view;
  }

  /** The same for a folder that is part of an overlay already. */
  existingViewOf(path: string, hostMounts: readonly string[]): string | undefined {
    for (const [source, view] of this.#views) {
      const isHidden =
        (this.#shallow.has(source) && path !== source) ||
        hostMounts.some((one) => isWithin(path, one) && !isWithin(source, one));
      if (isWithin(path, source) && !isHidden && !isBelowForeign(path, source))
        return join(view, path.slice(source.length));
    }
    return undefined;
  }

  layersAt(path: string): Stack | undefined {
    for (const [view, { upper, lower }] of this.#layers)
      if (isWithin(path, view))
        return { folders: [upper, ...lower], rest: path.slice(view.length) };
    return undefined;
  }

  close(): void {
    this.#holder.stdin?.destroy();
  }

  get #entering(): string[] {
    const user = this.#needsUser ? ['-U', '--preserve-credentials'] : [];
    return [tool('nsenter'), '-t', String(this.#holder.pid), '-m', ...user];
  }
}

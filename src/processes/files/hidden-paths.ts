/** Finds a path that a process has asked for, and that the trial has hidden or made read-only. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { DeniedPath } from '../../services/commands/runner.ts';
import { hostPath } from '../toolchain/search-path.ts';
import { isSocket } from './host-protection.ts';
import type { InstanceFiles } from './instance-files.ts';
import { isWritable, resolved } from './root.ts';

/** The C library, the JVM, Python and module loaders try these paths in every program. */
const probed = [
  /^\/(dev|proc|sys|run\/(nscd|systemd|dbus)|var\/lib\/sss)(\/|$)/,
  /\/(hsperfdata_|node_modules|package\.json|\.git$|__pycache__)/,
];
const links = '/ordeal/bin/';
const mostPaths = 1_000;
const writeError = /read-only file system|EROFS|value too large for defined|EOVERFLOW/i;

interface Instance {
  readonly service: string;
  readonly files: InstanceFiles;
  /** By path in its output, whether that line reports a failed write. */
  readonly printed: Map<string, boolean>;
}

export class HiddenPaths {
  /** By entry of `machines`, the path that matters most. `collect` fills it. */
  readonly found = new Map<string, DeniedPath>();
  readonly #instances: Instance[] = [];

  /** Returns a function for each line of output. In real time, only printed paths are known. */
  watch(service: string, files: InstanceFiles): (line: string) => void {
    const printed = new Map<string, boolean>();
    this.#instances.push({ service, files, printed });
    return (line) => {
      const paths = line.match(/(?<![\w.])(\/[\w.-]+){2,20}/g) ?? [];
      // An error may begin with the program's own path.
      for (const path of printed.size < mostPaths ? paths : [])
        printed.set(path, path === paths.at(-1) && writeError.test(line));
    };
  }

  /** Call it before the trial's folder is removed. */
  collect(): void {
    const all = this.#instances.splice(0);
    for (const one of all) {
      const denied = [...deniedTo(one, all)];
      const chosen = denied.find(({ need }) => need !== 'possible') ?? denied.at(-1);
      if (chosen && !this.found.has(one.service)) this.found.set(one.service, chosen);
    }
  }
}

function* deniedTo(own: Instance, all: readonly Instance[]): Iterable<DeniedPath> {
  const { service, files, printed } = own;
  // native/files/missing.c writes the lists.
  const listed = (name: string): string[] | undefined => {
    const list = join(files.root.path, 'ordeal', name);
    return existsSync(list) ? [...new Set(readFileSync(list, 'utf8').split('\0'))] : undefined;
  };
  const matters = (path: string): boolean => path !== '' && !probed.some((one) => one.test(path));
  const unwritten = listed('unwritten') ?? [...printed.keys()].filter((one) => printed.get(one));
  for (const path of unwritten.filter(matters).map((one) => files.onHost(one)))
    if (isWritable(existsSync(path) ? path : dirname(path))) {
      const message = `${service} could not write ${path}, which is read-only because no overlay can cover it: let it write to {{scratch}}, or set hostFiles: true on the machine`;
      yield { message, need: 'certain' };
    }
  for (const path of (listed('missing') ?? [...printed.keys()]).filter(matters)) {
    const why = whyHidden(path, files);
    const need = printed.has(path) ? 'certain' : 'possible';
    if (why !== null) yield { message: `${service} looked for ${path}, ${why}`, need };
    const writer = all.find((one) => one.service !== service && one.files.hasWritten(path));
    if (why === null && writer && !files.has(path)) {
      const message = `${service} looked for ${path}, which ${writer.service} wrote to its own files: set sharedFiles: true in the scenario if they share a disk in production, or else sharedFiles: false`;
      yield { message, need: 'shared' };
    }
  }
}

function whyHidden(given: string, files: InstanceFiles): string | null {
  if (given.startsWith(links)) {
    const hasFile = (folder: string): boolean =>
      existsSync(join(folder, given.slice(links.length)));
    return hostPath(files.hostCwd).split(':').some(hasFile)
      ? 'which is beside a folder of your PATH: set hostPath: true in the scenario'
      : null;
  }
  const own = files.onHost(given);
  // A missing file is blamed on hiding if the host has its folder. That does not hold in HOME,
  // where programs create their own folders.
  const needed = [own, ...(own === given ? [dirname(own)] : [])].find(existsSync);
  if (needed === undefined) return null;
  const path = resolved(needed);
  if (probed.some((one) => one.test(path)) || files.root.isOfHost(path)) return null;
  const { folders, rest } = files.root.stackAt(path);
  // The process may have removed it itself.
  const wasShown = existsSync(folders.at(-1) + rest) || files.has(path);
  if (wasShown && !isSocket(path)) return null;
  const first = isSocket(path) ? 'set hostFiles: true, and ' : '';
  return `but the trial hides the host's ${path}: if it needs that, ${first}name it in the machine's env, as in NEEDS: '${path}'`;
}

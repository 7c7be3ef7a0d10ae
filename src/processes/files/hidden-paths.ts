/** Finds a path that a process has asked for, which only the host or another instance has. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { FileLimit } from '../../services/commands/runner.ts';
import { hostPath } from '../toolchain/search-path.ts';
import { isSocket } from './host-protection.ts';
import type { InstanceFiles } from './instance-files.ts';
import { limitsOf } from './limits.ts';
import { isWithin, resolved } from './root.ts';

/** The C library, the JVM and module loaders try these paths in every program. */
const probed = [
  /^\/(dev|proc|sys|run\/(nscd|systemd|dbus)|var\/lib\/sss)(\/|$)/,
  /^\/tmp\/(hsperfdata_|node_modules|package\.json|\.git)/,
];
const links = '/ordeal/bin/';
const mostPaths = 1_000;

export class HiddenPaths {
  /** By entry of `machines`, the first such path with its remedy. `collect` fills it. */
  readonly found = new Map<string, string>();
  /** Where the host has limited the files of the trial. `collect` fills it. */
  readonly limits: FileLimit[] = [];
  readonly #instances: { service: string; files: InstanceFiles; printed: Set<string> }[] = [];

  /** Returns a function for each line of output. In real time, only printed paths are known. */
  watch(service: string, files: InstanceFiles): (line: string) => void {
    const printed = new Set<string>();
    this.#instances.push({ service, files, printed });
    return (line) => {
      for (const [path] of line.matchAll(/(?<![\w.])(\/[\w.-]+){2,20}/g))
        if (printed.size < mostPaths) printed.add(path);
    };
  }

  /** Call it before the trial's folder is removed. */
  collect(): void {
    const all = this.#instances.splice(0);
    for (const { service, files, printed } of all) {
      this.limits.push(...limitsOf(service, files.root));
      const whyUnshared = (path: string): string | null => {
        const writer = all.find((one) => one.service !== service && one.files.hasWritten(path));
        if (!writer || files.hasWritten(path) || probed.some((one) => one.test(path))) return null;
        return `which ${writer.service} wrote to its own files: set sharedFiles: true in the scenario, or hostFiles: true on both machines`;
      };
      // native/files/missing.c writes the list.
      const list = join(files.root.path, 'ordeal/missing');
      const paths = existsSync(list) ? new Set(readFileSync(list, 'utf8').split('\0')) : printed;
      for (const path of paths) {
        const why = this.found.has(service) ? null : (whyHidden(path, files) ?? whyUnshared(path));
        if (why !== null) this.found.set(service, `${service} looked for ${path}, ${why}`);
      }
    }
  }
}

function whyHidden(given: string, { root, hostCwd }: InstanceFiles): string | null {
  if (given.startsWith(links)) {
    const hasFile = (folder: string): boolean =>
      existsSync(join(folder, given.slice(links.length)));
    return hostPath(hostCwd).split(':').some(hasFile)
      ? 'which is beside a folder of your PATH: set hostPath: true in the scenario'
      : null;
  }
  // A new file needs only its folder.
  const needed = [given, dirname(given)].find((one) => one.startsWith('/') && existsSync(one));
  if (needed === undefined) return null;
  const path = resolved(needed);
  if (probed.some((one) => one.test(path)) || root.isOfHost(path)) return null;
  const mount = root.mountAt(path);
  // /tmp and /run start empty. `own` is where the trial would keep this path.
  const isShared = mount !== undefined && mount.source === root.shared?.temporary;
  const own = isShared ? join(mount.source, path.slice('/tmp'.length)) : join(root.path, path);
  if (mount && !isShared ? !isSocket(path) : existsSync(own)) return null;
  const remedy =
    isWithin(path, '/run') || (isSocket(path) && dirname(path) === '/tmp')
      ? "name that path in the machine's env, because hostFiles does not cover it"
      : 'set hostFiles: true on the machine';
  return `but the trial hides the host's ${path}: ${remedy}`;
}

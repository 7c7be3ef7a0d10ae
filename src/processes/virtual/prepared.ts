/**
 * Caches what `server.prepare` leaves in `{{scratch}}`. The command runs alone and with a fixed
 * seed, so a warm and a cold cache give the same trial. An entry is valid while each file that the
 * command named is unchanged. A command that does more than fill that folder must run in the trial.
 */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { hashOfText } from '../../base/digest.ts';
import { addEntry } from '../../node-runtime/loader/disk-cache.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import { scratchPath } from '../../services/declared/command-fields.ts';
import { asks, fileCallIn, reportsPaths } from '../disk/messages.ts';
import type { InstanceFiles } from '../files/instance-files.ts';
import { empty, isReadable, isWithin, versionOfFile } from '../files/root.ts';
import { removeTree } from '../images/store/tree.ts';
import { findTool } from '../launch.ts';
import { cachePath } from '../workspace.ts';
import { supervisorPath } from './executable.ts';
import { Sandbox, type SandboxParts } from './sandbox.ts';

const endsWithinUs = 60_000_000;
const mostEntries = 12;
const temporary = /^\/(ordeal\/)?tmp\//;
const notOfHost = /^\/(proc|sys|dev|ordeal)(\/|$)/;

/** Returns whether `scratch` is prepared. Otherwise it is empty. */
export function prepareFromCache(parts: SandboxParts, launch: Launch, scratch: string): boolean {
  const sandbox = new Sandbox(parts);
  const { machine, startDateMs, user, settings } = parts;
  const key = [supervisorPath(), machine, startDateMs, user, process.getuid!(), settings.mounts];
  const text = JSON.stringify([
    key,
    sandbox.files.hostCwd,
    process.env.PATH,
    sandbox.host.placed(launch),
  ]);
  const entry = cachePath(
    join('prepared', createHash('sha256').update(text).digest('hex').slice(0, 16)),
  );
  if (isCurrent(entry, sandbox) && copyEntry(entry, scratch)) return true;
  empty(scratch);
  sandbox.files.root.bind(scratch, scratchPath);
  const paths = runAlone(sandbox, launch, parts);
  if (paths === null) empty(scratch);
  else
    storeEntry(
      entry,
      scratch,
      paths.map((path) => [path, versionOf(path, sandbox)]),
    );
  return paths !== null;
}

/** Returns the paths that it named. Null if it fails, uses the network or changes other files. */
function runAlone(sandbox: Sandbox, launch: Launch, parts: SandboxParts): string[] | null {
  const link = sandbox.start(launch, hashOfText(parts.machine) >>> 1);
  const [named, left] = [new Set<string>(), new Set<string>()];
  const { root } = sandbox.files;
  const isMounted = (path: string): boolean =>
    root.mounts.some(({ target }) => isWithin(join(root.path, path), target));
  try {
    link.send('wall', 0, parts.startDateMs * 1000 - endsWithinUs);
    link.send('disk', 0, asks | reportsPaths);
    for (let nowUs = 0; nowUs >= 0 && nowUs < endsWithinUs;)
      for (const { type, id, value, bytes } of link.run(nowUs)) {
        if (type === 'path') named.add(join(String(bytes)));
        if (type === 'ask') {
          const { kind, path } = fileCallIn(bytes);
          if (temporary.test(path) && !isMounted(path)) left.add(path);
          else if (!isWithin(path, scratchPath) && !kind.startsWith('sync')) return null;
          link.send('permit', id);
        }
        if (type === 'exit' && value === 0) {
          // Each JVM leaves that folder.
          const isLeft = (path: string): boolean =>
            !path.includes('hsperfdata') && fs.existsSync(join(root.path, path));
          return [...left].some(isLeft)
            ? null
            : [...named].filter((one) => !isWithin(one, scratchPath));
        }
        if (/^(exit|failure|unsupported|preempted|refused|connect|dns)$/.test(type)) return null;
        if (type === 'idle') nowUs = link.hasUnsent ? nowUs + id : value;
      }
    return null;
  } finally {
    link.close();
  }
}

function versionOf(path: string, sandbox: Sandbox): string {
  const files = sandbox.files as InstanceFiles;
  const isProgram = isWithin(path, '/ordeal/bin');
  const real = isProgram ? join(files.root.path, path) : files.onHost(path);
  if (notOfHost.test(real) || !isReadable(real)) return '';
  const file = fs.statSync(real);
  if (!file.isDirectory()) return versionOfFile(file);
  return files.isOfProject(path) ? fs.readdirSync(real).sort().join('/') : '/';
}

function isCurrent(entry: string, sandbox: Sandbox): boolean {
  try {
    const inputs: string[][] = JSON.parse(fs.readFileSync(join(entry, 'inputs.json'), 'utf8'));
    return inputs.every(([path, version]) => versionOf(path!, sandbox) === version);
  } catch {
    return false;
  }
}

/** With owners, modes and the exact times, which carry the virtual ones. */
const copy = (from: string, to: string, flags: readonly string[]): boolean =>
  spawnSync(findTool('cp') ?? 'cp', ['-aT', ...flags, from, to]).status === 0;

/** Returns whether it has copied the whole entry. `flags` are for cp. */
export const copyEntry = (entry: string, to: string, flags: readonly string[] = []): boolean =>
  fs.existsSync(entry) && copy(join(entry, 'scratch'), to, flags) && fs.existsSync(entry);

export function storeEntry(
  entry: string,
  scratch: string,
  inputs: readonly string[][],
  flags: readonly string[] = [],
): void {
  const make = (aside: string): string => {
    const old = fs
      .readdirSync(dirname(entry))
      .map((name) => join(dirname(entry), name))
      .filter((one) => one !== aside)
      .sort((a, b) => fs.statSync(b).mtimeMs - fs.statSync(a).mtimeMs)
      .filter((one, at) => at >= mostEntries || one === entry);
    // A worker that is copying an entry notices that it has moved, but not that a file is gone.
    for (const [at, one] of old.entries()) fs.renameSync(one, join(aside, `old-${at}`));
    const made = join(aside, 'new');
    fs.mkdirSync(made);
    fs.writeFileSync(join(made, 'inputs.json'), JSON.stringify(inputs));
    if (!copy(scratch, join(made, 'scratch'), flags)) throw new Error('cp failed');
    return made;
  };
  try {
    // A server may leave folders that are read-only.
    addEntry(entry, make, removeTree);
  } catch {
    // The cache is read-only or full, so the next trial prepares the server again.
  }
}

/**
 * Caches what a server from an image writes at its first start, when its entry script creates the
 * data directory. The server runs alone and with a fixed seed, and is then stopped with its stop
 * signal, so a warm and a cold cache give the same trial. A server that needs another machine, or
 * does not end in order, has its first start in the trial.
 */

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { hashOfText } from '../../base/digest.ts';
import type { Micros } from '../../base/ids.ts';
import type { Launch } from '../../services/commands/wiring.ts';
import type { OwnMachine } from '../../services/context/machines.ts';
import { scratchPath, signalNumberOf } from '../../services/declared/command-fields.ts';
import { addressName } from '../../services/observed/router.ts';
import { isFolder, type Root } from '../files/root.ts';
import { type Addresses, ownPort } from '../virtual/addresses.ts';
import { Connections } from '../virtual/connections.ts';
import { supervisorPath } from '../virtual/executable.ts';
import { copyEntry, storeEntry } from '../virtual/prepared.ts';
import { Sandbox, type SandboxParts } from '../virtual/sandbox.ts';
import type { StartSteps } from '../virtual/start-steps.ts';
import { cachePath } from '../workspace.ts';
import { bytesOfCheck, checksEveryUs } from './health-check.ts';
import type { ImageFiles } from './image-files.ts';

/** For each command, from its start to its end. */
const endsWithinUs = 180_000_000;
/** A script may go on in the background when the server is ready. */
const runsOnUs = 30_000_000;
/** An entry without this folder says that the server cannot start alone. */
const ofRoot = 'root';
const mostMountedFiles = 10_000;
/** With this flag, cp fails if it cannot copy the attribute that has a file's owner. */
const withOwners = ['--preserve=xattr'];

/** Its `addresses` are not those of the trial, because each lookup of a name changes them. */
interface Parts extends SandboxParts, Omit<StartSteps, 'first'> {
  readonly settings: OwnMachine;
}

/** Returns whether `files` and `scratch` have what the first start wrote. Otherwise they are empty. */
export function startFromCache(parts: Parts, files: ImageFiles, scratch: string): boolean {
  const { machine, startDateMs, settings, workspace, health } = parts;
  const { user, workdir, volumes, stopSignal, server } = settings;
  const mounted = [...files.sources].map(([at, source]) => [at, versionsIn(source)] as const);
  if (mounted.some(([, versions]) => versions.length > mostMountedFiles)) return false;
  const key = JSON.stringify([
    [supervisorPath(), files.image.id, machine, startDateMs, parts.all, mounted],
    [user, workdir, volumes, stopSignal, health, server!.port, parts.addresses.known],
  ]);
  const entry = cachePath(
    `prepared/${createHash('sha256').update(key).digest('hex').slice(0, 16)}`,
  );
  let result = workspace.numberedFolder();
  if (!copyEntry(entry, result, withOwners)) {
    result = workspace.numberedFolder();
    startAlone(parts, result);
    storeEntry(entry, result, [], withOwners);
  }
  if (!isFolder(join(result, ofRoot))) return false;
  move(join(result, ofRoot), files.root.path);
  move(join(result, 'scratch'), scratch);
  return true;
}

function versionsIn(path: string, found: string[] = []): string[] {
  const file = fs.lstatSync(path);
  found.push(`${path} ${file.mode} ${file.size} ${file.mtimeMs}`);
  for (const name of file.isDirectory() ? fs.readdirSync(path).sort() : [])
    if (found.length <= mostMountedFiles) versionsIn(join(path, name), found);
  return found;
}

function move(from: string, to: string, names = fs.readdirSync(from)): void {
  fs.mkdirSync(to, { recursive: true });
  for (const name of names) {
    // Moving a folder changes its entry `..`.
    const file = fs.lstatSync(join(from, name));
    const [{ mode }, isLocked] = [file, file.isDirectory() && (file.mode & 0o200) === 0];
    if (isLocked) fs.chmodSync(join(from, name), mode | 0o200);
    fs.renameSync(join(from, name), join(to, name));
    if (isLocked) fs.chmodSync(join(to, name), mode);
  }
}

/** Leaves `result` empty if that fails. */
function startAlone(parts: Parts, result: string): void {
  const sandbox = new Sandbox(parts);
  const { root } = sandbox.files as ImageFiles;
  const scratch = parts.workspace.numberedFolder();
  root.bind(scratch, scratchPath);
  const before = stateOfMounts(root);
  const hasEnded = parts.all.every((launch, at, all) =>
    runToEnd(sandbox, launch, parts, all.length - at),
  );
  if (!hasEnded || stateOfMounts(root) !== before) return;
  move(root.path, join(result, ofRoot), root.writtenNames);
  move(scratch, join(result, 'scratch'));
}

/** It differs after a change of a mounted file or folder. */
function stateOfMounts(root: Root): string {
  const states = root.mounts.slice(1).map(({ source, layers }) => {
    if (layers) return fs.readdirSync(layers.upper).length;
    return root.isCopy(source) && fs.statSync(source).ctimeMs;
  });
  return states.join();
}

/** `left` counts this launch and those after it. The last one is the server. */
function runToEnd(sandbox: Sandbox, launch: Launch, parts: Parts, left: number): boolean {
  const { settings, health, addresses } = parts;
  const { server, stopSignal } = settings;
  const [ports, signal] = [[server!.port, ownPort], signalNumberOf(stopSignal!)!];
  const link = sandbox.start(launch, hashOfText(parts.machine) >>> 1);
  const connections = new Connections(link.send);
  let phase = (left > 1 ? 'stopping' : 'starting') as
    | 'starting'
    | 'checking'
    | 'ready'
    | 'stopping';
  /** When the next check or the stop signal is due. */
  let dueUs: Micros = Infinity;
  const enter = (next: typeof phase, atUs: Micros): void => {
    [phase, dueUs] = [next, atUs];
  };
  try {
    link.send('wall', 0, parts.startDateMs * 1000 - left * endsWithinUs);
    for (let nowUs = 0; nowUs < endsWithinUs;) {
      if (nowUs >= dueUs) {
        if (phase === 'ready') link.send('signal', 0, signal);
        else link.send('check', 0, 0, bytesOfCheck(health!));
        enter(phase === 'ready' ? 'stopping' : phase, Infinity);
      }
      for (const { type, id, value, bytes } of link.run(
        nowUs,
        Math.min(dueUs - nowUs, checksEveryUs),
      )) {
        const isListening = type === 'listen' && id === 0 && ports.includes(value);
        const atUs = link.nowUs;
        if (phase === 'starting' && isListening && health) enter('checking', atUs);
        else if (type === 'check' && value !== 0) enter('checking', atUs + checksEveryUs);
        else if (type === 'check' || (phase === 'starting' && isListening))
          enter('ready', atUs + runsOnUs);
        if (type === 'exit') return phase === 'stopping' && [0, 128 + signal].includes(value);
        if (type === 'connect' && reachesOther(addresses, String(bytes), value)) return false;
        if (type === 'connect') connections.connect(id, () => null);
        const response = type === 'dns' && addresses.names.respond(bytes);
        if (response) link.send('dns', id, 0, response);
        if (/^(failure|unsupported|preempted|refused)$/.test(type)) return false;
        if (type !== 'idle') continue;
        const nextUs = link.hasUnsent ? 0 : Math.min(value < 0 ? Infinity : value, dueUs);
        nowUs = Math.max(nowUs + id, nextUs);
      }
    }
    return false;
  } finally {
    link.close();
  }
}

/** Whether the target is a machine or an address of the trial. Others refuse there too. */
function reachesOther(addresses: Addresses, ip: string, port: number): boolean {
  const target = addresses.targetOf(ip, port, false);
  return (
    !!target && addresses.known.some((one) => [target.host, addressName(target)].includes(one))
  );
}

/** Describes what a trial's supervised processes used of the host. */

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { getOrCreate } from '../../base/collections.ts';
import type { Toolchain } from '../../services/commands/toolchain.ts';
import { fixedProject, type InstanceFiles } from '../files/instance-files.ts';
import { isFolder, isWithin } from '../files/root.ts';
import { ImageFiles } from '../images/image-files.ts';
import { architecture } from '../virtual/architecture.ts';
import { isProcessorFixed, processorName } from '../virtual/processor.ts';
import type { Sandbox } from '../virtual/sandbox.ts';

/** A Python package counts as one file, and the standard library as part of its interpreter. */
const pythonPackage = /^.*\/(?:site|dist)-packages\/[^/]+(?=.*\.py$)(?=\/)/;
const standardLibrary = /\/lib(64)?\/python[\d.]+\/(?!(site|dist)-packages).*\.py$/;
const installed = /\/(node_modules|(site|dist)-packages)\//;

interface Identity {
  readonly hash: string;
  readonly goVersion?: string | undefined;
}

/** By path, size and time. */
const known = new Map<string, Identity>();

export function toolchainOf(all: readonly Sandbox[]): Toolchain {
  const [files, ownFiles] = [new Map<string, string>(), new Map<string, string>()];
  const ofHost: InstanceFiles[] = [];
  for (const { files: instance, parts } of all)
    if (instance instanceof ImageFiles) {
      // A new image of a service is an edit of the user's code.
      const recorded = parts.isServer ? files : ownFiles;
      recorded.set(`the image of ${parts.machine}`, instance.image.id);
    } else ofHost.push(instance);
  for (const instance of ofHost)
    for (const path of loadedIn(instance)) {
      const identity = identityOf(instance.onHost(path));
      if (identity === undefined) continue;
      const isOwn = instance.isOfProject(path) && !installed.test(path);
      const name = isWithin(path, fixedProject) ? path.slice(fixedProject.length + 1) : path;
      (isOwn ? ownFiles : files).set(name, identity.hash);
      if (isOwn && identity.goVersion) files.set(`the compiler of ${name}`, identity.goVersion);
    }
  return {
    architecture: architecture(),
    kernel: release(),
    processor: processorName(),
    isProcessorFixed: isProcessorFixed(),
    userId: ofHost.length > 0 ? process.getuid!() : 0,
    variables: Object.assign({}, ...all.map(({ host }) => host.inherited)),
    files: Object.fromEntries([...files].sort()),
    ownFiles: Object.fromEntries([...ownFiles].sort()),
  };
}

/** native/files/programs.c writes the list. */
function loadedIn({ root }: InstanceFiles): Set<string> {
  const list = join(root.path, 'ordeal/loaded');
  const paths = fs.existsSync(list) ? fs.readFileSync(list, 'utf8').split('\0').slice(0, -1) : [];
  return new Set(
    paths
      .filter((path) => !standardLibrary.test(path))
      .map((path) => pythonPackage.exec(path)?.[0] ?? path),
  );
}

/** Undefined for a file that only the trial has, or that cannot be read. */
function identityOf(path: string): Identity | undefined {
  try {
    const { size, ctimeMs } = fs.statSync(path);
    return getOrCreate(known, `${path} ${size} ${ctimeMs}`, () => {
      const hash = createHash('sha256');
      const names = isFolder(path)
        ? fs.readdirSync(path, { recursive: true, encoding: 'utf8' })
        : null;
      for (const name of names?.filter((one) => one.endsWith('.py')).sort() ?? [])
        hash.update(name).update(fs.readFileSync(join(path, name)));
      const bytes = names ? Buffer.alloc(0) : withoutInterpreter(fs.readFileSync(path));
      return { hash: hash.update(bytes).digest('hex').slice(0, 12), goVersion: goVersionIn(bytes) };
    });
  } catch {
    return undefined;
  }
}

/** A script's first line has a path of the host. Its interpreter is recorded by itself. */
const withoutInterpreter = (bytes: Buffer): Buffer =>
  bytes.toString('latin1', 0, 2) === '#!' ? bytes.subarray(bytes.indexOf('\n')) : bytes;

/** Since Go 1.18, the version follows a header of 32 bytes and its own length. */
function goVersionIn(bytes: Buffer): string | undefined {
  const at = bytes.lastIndexOf('\xff Go buildinf:', -1, 'latin1');
  if (at < 0) return undefined;
  return /^go[\w.]+/.exec(bytes.toString('latin1', at + 33, at + 33 + bytes[at + 32]!))?.[0];
}

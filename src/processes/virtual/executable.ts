/** Finds the supervisor's program: the one in the package, or else one that it compiles once. */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { addFileEntry } from '../../node-runtime/loader/disk-cache.ts';
import { findProgram } from '../launch.ts';
import { cachePath, packageFile } from '../package-paths.ts';
import { architecture } from './architecture.ts';

/** bin/build-package.js has the same names. */
const packedPrograms = { 'x86-64': 'dist/supervisor', arm64: 'dist/supervisor-arm64' } as const;
const usageExitCode = 64;
let found: string | undefined;
let contentHash: string | undefined;

/** Throws an Error that says why there is none. */
export function supervisorPath(): string {
  found ??= process.env.ORDEAL_SUPERVISOR || find();
  return found;
}

export function supervisorHash(): string {
  contentHash ??= createHash('sha256').update(fs.readFileSync(supervisorPath())).digest('hex');
  return contentHash;
}

export const canExecute = (path: string): boolean => spawnSync(path).status === usageExitCode;

function find(): string {
  const own = architecture();
  if (process.platform !== 'linux' || own === undefined)
    throw new Error('it needs Linux on x86-64 or arm64');
  const [sources, packed] = [packageFile('native'), packageFile(packedPrograms[own])];
  // In a checkout, the sources may be newer.
  const isCheckout = fs.existsSync(packageFile('src/cli/main.ts'));
  const isPacked = fs.existsSync(packed) && !isCheckout;
  if (isPacked && canExecute(packed)) return packed;
  const hash = createHash('sha256');
  for (const name of fs.readdirSync(sources, { recursive: true, encoding: 'utf8' }).sort())
    if (name.includes('.')) hash.update(fs.readFileSync(join(sources, name)));
  const name = `supervisor-${own}-${hash.digest('hex').slice(0, 16)}`;
  const path = cachePath(name);
  if (fs.existsSync(path)) return path;
  if (isPacked) {
    // Some package managers drop the permission to execute.
    addFileEntry(path, fs.readFileSync(packed), 0o755);
    return path;
  }
  const lack = `this package of Ordeal has no supervisor for ${own}`;
  if (!process.env.CC && findProgram('cc', '/') === undefined) {
    const why = isCheckout ? '' : `${lack}, so `;
    throw new Error(`${why}it must be compiled once, and no C compiler is on the PATH as cc`);
  }
  if (!isCheckout) fs.writeSync(2, `ordeal: ${lack}, so it is compiled now, once\n`);
  const { status, stderr } = spawnSync('/bin/sh', [join(sources, 'build.sh'), path]);
  if (status !== 0) throw new Error(`it does not compile: ${String(stderr).trim().slice(-300)}`);
  return path;
}

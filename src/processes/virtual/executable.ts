/** Finds the supervisor's program: the one in the package, or else one that it compiles once. */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { findProgram } from '../launch.ts';
import { cachePath, packageFile } from '../package-paths.ts';

const usageExitCode = 64;
let found: string | undefined;

/** Throws an Error that says why there is none. */
export function supervisorPath(): string {
  found ??= process.env.ORDEAL_SUPERVISOR || find();
  return found;
}

export const canExecute = (path: string): boolean => spawnSync(path).status === usageExitCode;

function find(): string {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    throw new Error('it needs Linux on x86-64');
  const [sources, packed] = [packageFile('native'), packageFile('dist/supervisor')];
  // In a checkout, the sources may be newer.
  const isPacked = fs.existsSync(packed) && !fs.existsSync(packageFile('src'));
  if (isPacked && canExecute(packed)) return packed;
  const hash = createHash('sha256');
  for (const name of fs.readdirSync(sources, { recursive: true, encoding: 'utf8' }).sort())
    if (name.includes('.')) hash.update(fs.readFileSync(join(sources, name)));
  const name = `supervisor-${hash.digest('hex').slice(0, 16)}`;
  const path = cachePath(name);
  if (fs.existsSync(path)) return path;
  if (isPacked) {
    // Some package managers drop the permission to execute.
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(`${path}.${process.pid}`, fs.readFileSync(packed), { mode: 0o755 });
    fs.renameSync(`${path}.${process.pid}`, path);
    return path;
  }
  if (!process.env.CC && findProgram('cc', '/') === undefined)
    throw new Error('it must be compiled once, and no C compiler is on the PATH as cc');
  const { status, stderr } = spawnSync('/bin/sh', [join(sources, 'build.sh'), path]);
  if (status !== 0) throw new Error(`it does not compile: ${String(stderr).trim().slice(-300)}`);
  return path;
}

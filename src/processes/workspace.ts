/**
 * The temporary directory of a trial. A separate process removes it and ends the trial's processes
 * when its input closes, so that also happens if this process is killed.
 */

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { layerFolder } from './layer-folder.ts';
import { packageFile } from './package-paths.ts';

export { cachePath, packageFile } from './package-paths.ts';

const denoFlags = 'Deno' in globalThis ? ['run', '-A', '--no-config', '--no-lock'] : [];

/** The command line that runs a script of `bin` on this runtime. */
export const scriptCommand = (name: string): string[] => [
  process.execPath,
  ...denoFlags,
  packageFile(`bin/${name}`),
];

export class Workspace {
  /** Short, because the path of a Unix socket in it is limited to about 100 bytes. */
  readonly directory: string;
  readonly #cleaner: ChildProcessByStdio<Writable, null, null>;
  readonly #cleaned: Promise<unknown>;
  readonly #closers: (() => unknown)[] = [];
  #numbered = 0;

  constructor(parent: string = layerFolder().path) {
    this.directory = join(parent, `ordeal-${randomUUID().slice(-12)}`);
    const words = [...scriptCommand('clean-up.js').slice(1), this.directory];
    this.#cleaner = spawn(process.execPath, words, {
      detached: true,
      env: { ...process.env, NODE_OPTIONS: '' },
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    this.#cleaned = new Promise((done) => this.#cleaner.on('exit', done).on('error', done));
    this.#cleaner.stdin.on('error', () => {});
  }

  folder(name: string): string {
    const path = join(this.directory, name);
    mkdirSync(path, { recursive: true, mode: 0o700 });
    return path;
  }

  /** A new folder with a short name. */
  numberedFolder(): string {
    return this.folder(String(++this.#numbered));
  }

  /** Call the result when the process group has ended, because its id can then be reused. */
  adopt(group: number | undefined): () => void {
    const send = (sign: string): void => {
      if (group !== undefined) this.#cleaner.stdin.write(`${sign}${group}\n`);
    };
    send('+');
    return () => send('-');
  }

  beforeClose(call: () => unknown): void {
    this.#closers.push(call);
  }

  async close(): Promise<void> {
    for (const call of this.#closers.splice(0)) call();
    this.#cleaner.stdin.end();
    await this.#cleaned;
  }
}

/**
 * The temporary directory of a trial. A separate process removes it and ends the trial's processes
 * when its input closes, so that also happens if this process is killed.
 */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFile } from '../node-runtime/loader/disk-cache.ts';

const root = import.meta.url.endsWith('.js') ? '../../..' : '../..';
const denoFlags = 'Deno' in globalThis ? ['run', '-A', '--no-config', '--no-lock'] : [];

export const packageFile = (path: string): string =>
  fileURLToPath(new URL(`${root}/${path}`, import.meta.url));

export const cachePath = (name: string): string =>
  cacheFile(name) ?? join(homedir(), '.cache/ordeal', name);

/** The command line that runs a script of `bin` on this runtime. */
export const scriptCommand = (name: string): string[] => [
  process.execPath,
  ...denoFlags,
  packageFile(`bin/${name}`),
];

export class Workspace {
  /** Short, because the path of a Unix socket in it is limited to about 100 bytes. */
  readonly directory = join(tmpdir(), `ordeal-${randomUUID().slice(-12)}`);
  readonly #cleaner = spawn(
    process.execPath,
    [...scriptCommand('clean-up.js').slice(1), this.directory],
    {
      detached: true,
      env: { ...process.env, NODE_OPTIONS: '' },
      stdio: ['pipe', 'ignore', 'inherit'],
    },
  );
  readonly #cleaned = new Promise((done) => this.#cleaner.on('exit', done).on('error', done));
  readonly #closers: (() => unknown)[] = [];
  #numbered = 0;

  constructor() {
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

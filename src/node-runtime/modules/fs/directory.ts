/** fs.Dir: the entries that a directory had when it was opened. */
import type { Realm } from '../../process/realm.ts';
import { codedError } from '../coded-error.ts';

type Callback = (error: unknown, value?: unknown) => void;

export class Dir {
  readonly path: unknown;
  readonly #realm: Realm;
  #entries: unknown[] | null;

  constructor(realm: Realm, path: unknown, entries: unknown[]) {
    this.path = path;
    this.#realm = realm;
    this.#entries = entries;
  }

  readSync(): unknown {
    return this.#remaining().shift() ?? null;
  }

  closeSync(): void {
    this.#remaining();
    this.#entries = null;
  }

  read(callback?: Callback): Promise<unknown> {
    return this.#later(() => this.readSync(), callback);
  }

  close(callback?: Callback): Promise<unknown> {
    return this.#later(() => this.closeSync(), callback);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<unknown> {
    try {
      for (let entry = await this.read(); entry !== null; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  entries(): AsyncGenerator<unknown> {
    return this[Symbol.asyncIterator]();
  }

  [Symbol.dispose](): void {
    this.#entries = null;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#entries !== null) await this.close();
  }

  #remaining(): unknown[] {
    if (this.#entries === null) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed');
    return this.#entries;
  }

  #later(run: () => unknown, callback?: Callback): Promise<unknown> {
    const result = new Promise((resolve) => resolve(run())).finally(() => this.#realm.passed());
    return callback ? result.then((value) => callback(null, value), callback) : result;
  }
}

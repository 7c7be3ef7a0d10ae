/** What fs/promises gives for an open file. */

import type { EventEmitter } from 'node:events';
import type { ModuleContext } from '../context.ts';
import type { Streams } from '../stream.ts';
import { type Files, fileError } from './files.ts';
import { comesInPieces, gathered } from './pieces.ts';

type Call = (...values: unknown[]) => unknown;

export interface FileHandle {
  readonly fd: number;
}

export function fileHandleClass(
  { realm, module }: ModuleContext,
  files: Files,
  all: Record<string, Call>,
): new (
  descriptor: number,
) => FileHandle {
  const call = async (name: string, ...values: unknown[]): Promise<unknown> => {
    // The call runs first: the descriptor may be closed and reused before the next event.
    try {
      if (values[0] === -1) throw fileError('EBADF', name);
      return all[name]?.(...values);
    } finally {
      await realm.passed();
    }
  };
  const fs = () => module('fs') as typeof import('node:fs');
  return class extends (module('events') as typeof EventEmitter) {
    fd: number;

    constructor(descriptor: number) {
      super();
      this.fd = descriptor;
    }

    readFile = (options?: unknown) => call('readFile', this.fd, options);
    writeFile = (data: unknown, options?: unknown) => this.#put(data, options);
    appendFile = (data: unknown, options?: unknown) => this.#put(data, options);
    stat = (options?: object) => call('fstat', this.fd, options);
    truncate = (size?: number) => call('ftruncate', this.fd, size);
    chmod = (mode: unknown) => call('fchmod', this.fd, mode);
    chown = (...ids: unknown[]) => call('fchown', this.fd, ...ids);
    utimes = (...times: unknown[]) => call('futimes', this.fd, ...times);
    createReadStream = (options?: object) =>
      fs().createReadStream('', { ...options, fd: this as never });
    createWriteStream = (options?: object) =>
      fs().createWriteStream('', { ...options, fd: this as never });
    readLines = (options?: object) =>
      (module('readline') as typeof import('node:readline')).createInterface({
        input: this.createReadStream(options),
      });
    readableWebStream = ({ autoClose = false } = {}) =>
      (module('stream') as Streams).Readable.toWeb(this.createReadStream({ autoClose }));
    sync = () => this.#sync();
    datasync = () => this.#sync();
    close = async (): Promise<void> => {
      const { fd } = this;
      if (fd === -1) return;
      this.fd = -1;
      this.emit('close');
      await call('close', fd);
    };

    async read(target?: unknown, ...values: unknown[]): Promise<object> {
      const options = target as { buffer?: Uint8Array; offset?: number } | undefined;
      const isView = ArrayBuffer.isView(target);
      const buffer = isView ? target : (options?.buffer ?? Buffer.alloc(16_384));
      const more = isView ? values : [options ?? {}];
      return { bytesRead: await call('read', this.fd, buffer, ...more), buffer };
    }

    async write(data: unknown, ...values: unknown[]): Promise<object> {
      return { bytesWritten: await call('write', this.fd, data, ...values), buffer: data };
    }

    async readv(buffers: unknown, position?: number): Promise<object> {
      return { bytesRead: await call('readv', this.fd, buffers, position), buffers };
    }

    async writev(buffers: unknown, position?: number): Promise<object> {
      return { bytesWritten: await call('writev', this.fd, buffers, position), buffers };
    }

    async #put(data: unknown, options: unknown): Promise<unknown> {
      return call('writeFile', this.fd, comesInPieces(data) ? await gathered(data) : data, options);
    }

    async #sync(): Promise<void> {
      if (this.fd === -1) throw fileError('EBADF', 'fsync');
      const release = realm.beginOperation();
      try {
        await files.sync(this.fd);
      } finally {
        release();
      }
    }

    async [Symbol.asyncDispose](): Promise<void> {
      await this.close();
    }
  };
}

/** fs.ReadStream and fs.WriteStream. They call the module's functions, which packages patch. */
import type * as Fs from 'node:fs';
import type { Duplex } from 'node:stream';
import { checkInteger, checkObject } from '../arguments.ts';
import { callable } from '../callable.ts';
import type { ModuleContext } from '../context.ts';
import type { Streams } from '../stream.ts';

type Done = (error?: Error | null) => void;

interface Options {
  readonly fd?: number | Fs.promises.FileHandle | null;
  readonly fs?: Partial<typeof Fs>;
  readonly flags?: string;
  readonly mode?: number;
  readonly start?: number;
  readonly end?: number;
  readonly encoding?: string;
  readonly highWaterMark?: number;
  readonly autoClose?: boolean;
  readonly flush?: boolean;
}

interface FileStream extends Duplex {
  readonly path: string;
  readonly flags: string;
  readonly mode: number;
  readonly fileOptions: Options;
  fd: number | null;
  /** Undefined means the descriptor's own position. */
  pos: number | undefined;
  bytesRead: number;
  bytesWritten: number;
  fileSystem(): typeof Fs;
  /** graceful-fs defines it. */
  open?(): void;
}

/** The classes are made on first use, since they load node:stream. */
export function fileStreamClass(
  { module }: ModuleContext,
  name: 'ReadStream' | 'WriteStream',
): unknown {
  const { Readable, Writable, finished } = module('stream') as Streams;
  const reads = name === 'ReadStream';
  const Base = reads ? Readable : Writable;
  const initialize = (stream: FileStream, path: unknown, given?: string | Options): void => {
    const options = typeof given === 'string' ? { encoding: given } : (given ?? {});
    checkObject('options', options);
    const { fd = null, flags = reads ? 'r' : 'w', mode = 0o666, start, end = Infinity } = options;
    const { autoClose = true, highWaterMark = 65_536, encoding } = options;
    if (end !== Infinity) checkInteger('end', end, 0);
    if (start !== undefined) checkInteger('start', start, 0, end);
    Object.assign(stream, fd === null ? { path, flags, mode } : {}, {
      ...{ fileOptions: options, fd: typeof fd === 'number' ? fd : (fd?.fd ?? null) },
      ...{ start, pos: start, autoClose, ...(reads ? { end, bytesRead: 0 } : { bytesWritten: 0 }) },
    });
    if (typeof fd === 'object')
      (fd as unknown as Duplex | null)?.once?.('close', () => stream.destroy());
    const coding = reads ? { encoding } : { defaultEncoding: encoding };
    Reflect.apply(Base, stream, [{ ...options, ...coding, highWaterMark, autoDestroy: autoClose }]);
  };
  const methods: ThisType<FileStream> = {
    ...opening,
    ...(reads ? reading : writing),
    get pending() {
      return this.fd === null;
    },
    fileSystem() {
      return Object.assign(Object.create(module('fs') as object), this.fileOptions.fs);
    },
    close(done?: Done) {
      if (done && this.closed) finished(this, () => done());
      else if (done) this.once('close', done);
      if (reads || this.writableFinished) this.destroy();
      else this.end(() => this.destroy());
    },
  };
  return callable(name, Base, initialize, methods);
}

const opening: ThisType<FileStream> = {
  _construct(done: Done) {
    if (this.fd !== null) return done();
    if (this.open) {
      const settle = (): void => {
        this.off('open', settle).off('error', onError);
        done();
      };
      const onError = (error: Error): void => {
        settle();
        if (this.listenerCount('error') === 0) throw error;
      };
      return this.on('open', settle).prependListener('error', onError).open?.();
    }
    this.fileSystem().open(this.path, this.flags, this.mode, (error, fd) => {
      if (error) return done(error);
      this.fd = fd;
      done();
      this.emit('open', fd);
      this.emit('ready');
    });
  },

  _destroy(error: Error | null, done: Done) {
    const [{ fd }, { fd: handle, flush }] = [this, this.fileOptions];
    if (fd === null) return done(error);
    this.fd = null;
    const close: Done = (syncError) => {
      const closed: Done = (closeError) => done(error ?? syncError ?? closeError);
      if (handle && typeof handle === 'object') handle.close().then(() => closed(), closed);
      else this.fileSystem().close(fd, closed);
    };
    if (flush) this.fileSystem().fsync(fd, close);
    else close();
  },
};

const reading: ThisType<FileStream> = {
  _read(size: number) {
    const left = (this.fileOptions.end ?? Infinity) + 1 - (this.pos ?? this.bytesRead);
    const piece = Buffer.alloc(Math.max(0, Math.min(size, left)));
    this.fileSystem().read(
      this.fd as number,
      piece,
      0,
      piece.length,
      this.pos ?? null,
      (error, count) => {
        if (this.destroyed) return;
        if (error) return void this.destroy(error);
        if (this.pos !== undefined) this.pos += count;
        this.bytesRead += count;
        this.push(count === 0 ? null : Buffer.from(piece.subarray(0, count)));
      },
    );
  },
};

const writing: ThisType<FileStream> = {
  destroySoon(done?: Done) {
    return this.end(done);
  },

  _write(chunk: Uint8Array, _encoding: string, done: Done) {
    this.fileSystem().write(this.fd as number, chunk, 0, chunk.length, this.pos, (error, count) => {
      if (error) return done(error);
      if (this.pos !== undefined) this.pos += count;
      this.bytesWritten += count;
      done();
    });
  },
};

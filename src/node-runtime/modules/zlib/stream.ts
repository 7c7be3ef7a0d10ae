/** The stream of a compression format. Each chunk is processed in a later event. */
import type { Transform, TransformCallback } from 'node:stream';
import { RefusedError } from '../../loader/refused.ts';
import { callable } from '../callable.ts';
import { codedError, type ModuleContext } from '../context.ts';
import type { Streams } from '../stream.ts';
import { type Engine, type Format, numberIn, type Options, trailingJunk } from './engine.ts';

export type StreamClass = new (options?: Options) => Transform;

/** Checks the options that all formats have. */
export function commonOptions({ modes }: Format, options: Options) {
  const range = [0, modes.most] as const;
  const { chunkSize, flush, finishFlush, maxOutputLength } = options;
  return {
    chunkSize: numberIn('options.chunkSize', chunkSize, [64, Infinity], 16_384),
    flush: numberIn('options.flush', flush, range, modes.none),
    finishFlush: numberIn('options.finishFlush', finishFlush, range, modes.finish),
    mostBytes: numberIn('options.maxOutputLength', maxOutputLength, [1, 2 ** 32], 2 ** 32),
  };
}

interface State {
  readonly options: Options;
  readonly common: ReturnType<typeof commonOptions>;
  /** Null once the stream is closed. */
  engine: Engine | null;
}

type ZlibStream = Transform & { bytesWritten: number; [state]: State };

const state = Symbol('zlib');
/** A flush waits its turn among the writes as an empty chunk. */
const flushModes = new WeakMap<Uint8Array, number>();

export function streamClass(context: ModuleContext, name: string, format: Format): StreamClass {
  const { Transform } = context.module('stream') as Streams;
  const initialize = (stream: ZlibStream, given?: Options | null): void => {
    const options = given ?? {};
    const common = commonOptions(format, options);
    stream[state] = { options, common, engine: format.create(options) };
    stream.bytesWritten = 0;
    const plain = { encoding: undefined, objectMode: false, writableObjectMode: false };
    Transform.call(stream, { ...options, ...plain, flush: undefined } as never);
  };
  return callable(name, Transform, initialize, {
    ...transforming(context),
    flush(this: ZlibStream, kind?: number | (() => void), done?: () => void) {
      const callback = typeof kind === 'function' ? kind : done;
      const given = typeof kind === 'function' ? undefined : kind;
      const marker = Buffer.alloc(0);
      flushModes.set(marker, numberIn('kind', given, [0, format.modes.most], format.modes.full));
      if (!this.writableEnded) this.write(marker, callback);
      else if (callback && this.writableFinished) context.realm.nextTick(callback);
      else if (callback) this.once('end', callback);
    },
    reset(this: ZlibStream) {
      if (this[state].engine === null) throw codedError('ERR_ASSERTION', 'zlib binding closed');
      this[state].engine.close?.();
      this[state].engine = format.create(this[state].options);
    },
    params() {
      throw new RefusedError('params() of a node:zlib stream', 'set the level when you create it');
    },
    close(this: ZlibStream, callback?: () => void) {
      if (callback) (context.module('stream') as Streams).finished(this, callback);
      this.destroy();
    },
    get _closed() {
      return (this as unknown as ZlibStream)[state].engine === null;
    },
  });
}

function transforming({ realm }: ModuleContext) {
  return {
    _transform(this: ZlibStream, chunk: Uint8Array, _encoding: string, done: TransformCallback) {
      const { common, options } = this[state];
      const isLast = this.writableEnded && this.writableLength === chunk.length;
      const flush = isLast ? common.finishFlush : (flushModes.get(chunk) ?? common.flush);
      const emit = (bytes: Uint8Array): void => {
        for (let at = 0; at < bytes.length; at += common.chunkSize) {
          parts.push(Buffer.from(bytes.subarray(at, at + common.chunkSize)));
        }
      };
      const parts: Buffer[] = [];
      realm.later(() => {
        let consumed = chunk.length;
        let failure: unknown;
        try {
          consumed = this[state].engine?.push(chunk, flush, emit) ?? consumed;
          this.bytesWritten += consumed;
        } catch (error) {
          failure = error;
        }
        for (const part of parts) if (!this.destroyed) this.push(part);
        // Bytes after the end of the compressed data end the output.
        if (consumed < chunk.length && options.rejectGarbageAfterEnd) failure ??= trailingJunk();
        else if (consumed < chunk.length) this.push(null);
        done(failure as Error | undefined);
      });
    },
    _flush(this: ZlibStream, done: TransformCallback) {
      this._transform(Buffer.alloc(0), 'utf8', done);
    },
    _destroy(this: ZlibStream, error: Error | null, done: (error: Error | null) => void) {
      this[state].engine?.close?.();
      this[state].engine = null;
      done(error);
    },
  };
}

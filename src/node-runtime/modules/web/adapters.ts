/** `toWeb` and `fromWeb` of the stream classes, which `readable-stream` leaves out. */

import type * as NodeStream from 'node:stream';
import type { Duplex, Readable, Writable } from 'node:stream';
import { abortError } from '../arguments.ts';
import type { Web } from './web.ts';

type Streams = typeof NodeStream;
type Done = (error?: Error | null) => void;
interface ReadableOptions {
  readonly type?: 'bytes' | undefined;
  readonly strategy?: object;
}
interface Pair {
  readonly readable?: ReadableStream;
  readonly writable?: WritableStream;
}

export function addWebAdapters(streams: Streams, web: () => Web): void {
  const readable = (stream: Readable, options?: ReadableOptions): ReadableStream =>
    readableToWeb(streams, web(), stream, options);
  const writable = (stream: Writable): WritableStream => writableToWeb(streams, web(), stream);
  Object.assign(streams.Readable, {
    toWeb: readable,
    fromWeb: (web: ReadableStream, options?: object) =>
      new streams.Readable({ ...options, ...methodsOn({ readable: web }) }),
  });
  Object.assign(streams.Writable, {
    toWeb: writable,
    fromWeb: (web: WritableStream, options?: object) =>
      new streams.Writable({ ...options, ...methodsOn({ writable: web }) }),
  });
  Object.assign(streams.Duplex, {
    toWeb: (stream: Duplex, { readableType: type }: { readableType?: 'bytes' } = {}) => ({
      readable: readable(stream, { type }),
      writable: writable(stream),
    }),
    fromWeb: (pair: Pair, options?: object) =>
      new streams.Duplex({ ...options, ...methodsOn(pair) }),
  });
}

function methodsOn({ readable, writable }: Pair): ThisType<Duplex> {
  const [reader, writer] = [readable?.getReader(), writable?.getWriter()];
  return {
    read() {
      reader?.read().then(
        ({ done, value }) => void this.push(done ? null : value),
        (error: Error) => void this.destroy(error),
      );
    },
    write: (chunk: unknown, _encoding: string, done: Done) =>
      void writer?.write(chunk).then(() => done(), done),
    final: (done: Done) => void writer?.close().then(() => done(), done),
    destroy(error: Error | null, done: Done) {
      const endings = [
        this.readableEnded || reader?.cancel(error),
        this.writableFinished || writer?.abort(error),
      ];
      void Promise.allSettled(endings).then(() => done(error));
    },
  };
}

function readableToWeb(
  { finished }: Streams,
  { ReadableStream }: Web,
  stream: Readable,
  { type, strategy }: ReadableOptions = {},
): ReadableStream {
  let isCancelled = false;
  return new ReadableStream(
    {
      type: type as undefined,
      start(controller) {
        stream.pause().on('data', (chunk: Uint8Array) => {
          if (isCancelled) return;
          controller.enqueue(ArrayBuffer.isView(chunk) ? new Uint8Array(chunk) : chunk);
          if ((controller.desiredSize ?? 0) <= 0) stream.pause();
        });
        finished(stream, { writable: false }, (error) => {
          if (error) controller.error(asAbort(error));
          else if (!isCancelled) {
            controller.close();
            (controller as unknown as ReadableByteStreamController).byobRequest?.respond(0);
          }
        });
      },
      pull: () => void stream.resume(),
      cancel(reason) {
        isCancelled = true;
        stream.destroy(reason as Error);
      },
    },
    strategy,
  );
}

function writableToWeb(
  { promises }: Streams,
  { WritableStream }: Web,
  stream: Writable,
): WritableStream {
  const ended = promises.finished(stream, { readable: false });
  const drained = (): Promise<void> => new Promise((resolve) => stream.once('drain', resolve));
  return new WritableStream({
    start: (controller) => void ended.catch((error) => controller.error(asAbort(error))),
    write: (chunk) => (stream.write(chunk) ? undefined : Promise.race([drained(), ended])),
    abort: (reason) => void stream.destroy(reason),
    close() {
      stream.end();
      return ended;
    },
  });
}

const asAbort = (error: NodeJS.ErrnoException): Error =>
  error.code === 'ERR_STREAM_PREMATURE_CLOSE'
    ? abortError({ reason: error } as AbortSignal)
    : error;

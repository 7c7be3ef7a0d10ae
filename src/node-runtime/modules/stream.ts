/**
 * node:stream: the package `readable-stream`, which is Node's own implementation, run inside the
 * process, so that its order is that of the simulated nextTick on every runtime.
 */

import type * as NodeStream from 'node:stream';
import { abortError } from './arguments.ts';
import type { MakeModule, ModuleContext } from './context.ts';
import { refusedMethods } from './refusals.ts';
import { addWebAdapters } from './web/adapters.ts';
import type { Web } from './web/web.ts';

export type Streams = typeof NodeStream;

export const makeStream: MakeModule = ({ own, module }) => {
  const streams = own('readable-stream/lib/stream.js') as Streams;
  addWebAdapters(streams, () => module('stream/web') as Web);
  // The package has the streams of Node 18, whose buffers were a quarter of this size.
  streams.setDefaultHighWaterMark(false, 65_536);
  streams.Writable.prototype[Symbol.asyncDispose] = async function () {
    const ending = streams.promises.finished(this).catch((error: Error) => {
      if (error.name !== 'AbortError') throw error;
    });
    this.destroy(this.writableFinished ? undefined : abortError({} as AbortSignal));
    await ending;
  };
  Object.assign(streams.Writable, refusedMethods('stream', 'Writable', 'writeKnownBuffer'));
  return Object.assign(streams, {
    _isArrayBufferView: ArrayBuffer.isView,
    duplexPair: (options?: object) => duplexPair(streams, options),
  });
};

/** What is written to one side is read from the other. */
function duplexPair({ Duplex }: Streams, options?: object): NodeStream.Duplex[] {
  const waiting: (() => void)[][] = [[], []];
  const sides: NodeStream.Duplex[] = [0, 1].map(
    (at) =>
      new Duplex({
        ...options,
        read: () => waiting[at]?.shift()?.(),
        write(chunk, _encoding, done) {
          if (chunk.length === 0) return done();
          waiting[1 - at]?.push(done);
          sides[1 - at]?.push(chunk);
        },
        final: (done) => void sides[1 - at]?.once('end', done).push(null),
      }),
  );
  return sides;
}

/** node:stream/consumers. */
export function makeStreamConsumers({ globals }: ModuleContext): unknown {
  const buffer = async (stream: AsyncIterable<Uint8Array | string>): Promise<Buffer> => {
    const parts: Buffer[] = [];
    for await (const part of stream) parts.push(Buffer.from(part as Uint8Array));
    return Buffer.concat(parts);
  };
  const text = async (stream: AsyncIterable<Uint8Array | string>): Promise<string> =>
    (await buffer(stream)).toString();
  return {
    buffer,
    text,
    json: async (stream: AsyncIterable<Uint8Array>) => JSON.parse(await text(stream)) as unknown,
    arrayBuffer: async (stream: AsyncIterable<Uint8Array>) => {
      const { buffer: bytes, byteOffset, length } = await buffer(stream);
      return bytes.slice(byteOffset, byteOffset + length);
    },
    bytes: async (stream: AsyncIterable<Uint8Array>) => new Uint8Array(await buffer(stream)),
    blob: async (stream: AsyncIterable<Uint8Array>) =>
      new (globals.Blob as typeof Blob)([new Uint8Array(await buffer(stream))]),
  };
}

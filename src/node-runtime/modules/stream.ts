/**
 * node:stream: the package `readable-stream`, which is Node's own implementation, run inside the
 * process, so that its order is that of the simulated nextTick on every runtime.
 */

import type * as NodeStream from 'node:stream';
import type { MakeModule } from './context.ts';
import { copyOf } from './runtime.ts';
import { addWebAdapters } from './web-adapters.ts';

export type Streams = typeof NodeStream;

export const makeStream: MakeModule = ({ own, globals }) => {
  const streams = own('readable-stream/lib/stream.js') as Streams;
  addWebAdapters(streams, globals.ReadableStream as typeof ReadableStream);
  return Object.assign(streams, { duplexPair: (options?: object) => duplexPair(streams, options) });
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

/** node:stream/web, whose ReadableStream is the global one. */
export const makeWebStreams: MakeModule = ({ globals }) => ({
  ...copyOf('stream/web'),
  ReadableStream: globals.ReadableStream,
});

/** node:stream/consumers. */
export function makeStreamConsumers(): unknown {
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
    blob: async (stream: AsyncIterable<Uint8Array>) =>
      new Blob([(await buffer(stream)) as Buffer<ArrayBuffer>]),
  };
}

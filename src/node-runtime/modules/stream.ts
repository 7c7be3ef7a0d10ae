/**
 * node:stream: the package `readable-stream`, which is Node's own implementation, run inside the
 * process, so that its order is that of the simulated nextTick on every runtime.
 */
import type * as NodeStream from 'node:stream';
import type { MakeModule } from './context.ts';
import { copyOf } from './runtime.ts';

export type Streams = typeof NodeStream;

export const makeStream: MakeModule = ({ own, globals }) => {
  const streams = own('readable-stream/lib/stream.js') as Streams;
  const { Readable } = streams;
  const WebStream = globals.ReadableStream as typeof ReadableStream;
  return Object.assign(streams, {
    Readable: Object.assign(Readable, {
      fromWeb: (stream: ReadableStream, options?: object) => fromWeb(Readable, stream, options),
      toWeb: (stream: NodeStream.Readable) => toWeb(WebStream, stream),
    }),
  });
};

/** `readable-stream` leaves out the ways from and to a ReadableStream, such as a body of fetch. */
function fromWeb(
  Readable: Streams['Readable'],
  stream: ReadableStream,
  options: object = {},
): NodeStream.Readable {
  const reader = stream.getReader();
  const made: NodeStream.Readable = new Readable({
    ...options,
    read() {
      reader.read().then(
        ({ done, value }) => void made.push(done ? null : value),
        (error: Error) => void made.destroy(error),
      );
    },
    destroy(error, done) {
      const end = (): void => done(error);
      if (made.readableEnded) end();
      else reader.cancel(error).then(end, end);
    },
  });
  return made;
}

function toWeb(WebStream: typeof ReadableStream, stream: NodeStream.Readable): ReadableStream {
  return new WebStream({
    start(controller) {
      stream.pause();
      stream.on('data', (chunk: Uint8Array) => {
        controller.enqueue(ArrayBuffer.isView(chunk) ? new Uint8Array(chunk) : chunk);
        if ((controller.desiredSize ?? 0) <= 0) stream.pause();
      });
      stream.on('end', () => controller.close());
      stream.on('error', (error) => controller.error(error));
    },
    pull: () => void stream.resume(),
    cancel: (reason) => void stream.destroy(reason as Error),
  });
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
    blob: async (stream: AsyncIterable<Uint8Array>) => new Blob([await buffer(stream)]),
  };
}

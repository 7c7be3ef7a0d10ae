/**
 * node:stream/web: the package `web-streams-polyfill`, run inside the process. The runtimes' own
 * streams use the real event loop, and each takes another number of microtasks for a chunk.
 */
import type * as WebStreams from 'node:stream/web';
import type { MakeModule } from '../context.ts';
import { compressionStreams, textStreams } from './transforms.ts';
import type { Web } from './web.ts';

/** The package's own fields of a readable or writable stream. */
interface Inside {
  readonly _state: string;
  readonly _disturbed?: boolean;
  readonly _storedError: unknown;
  readonly _readableStreamController?: { error(reason: unknown): void };
  readonly _writableStreamController?: { error(reason: unknown): void };
}

export const makeWebStreams: MakeModule = (context) => {
  const web = context.own('web-streams-polyfill') as Web;
  for (const { prototype } of [web.ReadableStream, web.WritableStream]) showState(prototype);
  const ReadableStreamTee = (stream: WebStreams.ReadableStream, clones = false): unknown[] => {
    const [first, second] = stream.tee();
    // The branches of a byte stream never share a chunk.
    if (
      !clones ||
      (stream as unknown as Inside)._readableStreamController instanceof
        web.ReadableByteStreamController
    )
      return [first, second];
    const clone = context.globals.structuredClone as typeof structuredClone;
    const cloning = new web.TransformStream({ transform: (chunk, to) => to.enqueue(clone(chunk)) });
    return [first, second.pipeThrough(cloning)];
  };
  return { ...web, ReadableStreamTee, ...textStreams(web), ...compressionStreams(web, context) };
};

/** Adds the symbols through which `finished`, `pipeline` and `isDisturbed` see a web stream. */
function showState(prototype: object): void {
  const state = Symbol('state');
  const closings = new WeakMap<object, PromiseWithResolvers<void>>();
  const settle = (stream: Inside): void => {
    if (stream._state === 'closed') closings.get(stream)?.resolve();
    // The package stores the error after it has set the state.
    if (stream._state === 'errored' && closings.has(stream))
      void Promise.resolve().then(() => closings.get(stream)!.reject(stream._storedError));
  };
  Object.defineProperty(prototype, '_state', {
    get() {
      return this[state];
    },
    set(value: string) {
      this[state] = value;
      settle(this);
    },
  });
  const facts: Record<string, (stream: Inside) => unknown> = {
    'stream.disturbed': (stream) => stream._disturbed,
    'stream.errored': (stream) => stream._state === 'errored',
    'stream.readable': (stream) => stream._state === 'readable',
    'stream.writable': (stream) => stream._state === 'writable',
    'webstream.controllerErrorFunction': (stream) => (reason: unknown) =>
      (stream._readableStreamController ?? stream._writableStreamController)?.error(reason),
    'webstream.isClosedPromise'(stream) {
      const closing = closings.getOrInsertComputed(stream, () => Promise.withResolvers());
      settle(stream);
      return closing;
    },
  };
  for (const [name, read] of Object.entries(facts)) {
    Object.defineProperty(prototype, Symbol.for(`nodejs.${name}`), {
      get() {
        return read(this);
      },
    });
  }
}

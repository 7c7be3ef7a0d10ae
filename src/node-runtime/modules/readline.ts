/**
 * Of node:readline what reads the lines of a stream: a file, a socket, the output of a filter. The
 * rest is for terminals, which a simulated machine has not.
 */
import type { EventEmitter } from 'node:events';
import type { Readable } from 'node:stream';
import type { StringDecoder } from 'node:string_decoder';
import type { MakeModule, ModuleContext } from './context.ts';
import { refusedMethods } from './refusals.ts';

type Iterate = (
  emitter: unknown,
  event: string,
  options: object,
) => AsyncIterableIterator<[string]>;
type Events = typeof EventEmitter & { readonly on: Iterate };

export const makeReadline: MakeModule = (context) => {
  const Interface = interfaceClass(context);
  const ofTerminals =
    'question setPrompt getPrompt setupHistoryManager prompt write clearLine getCursorPos';
  Object.assign(Interface.prototype, refusedMethods('readline', 'Interface', ofTerminals));
  const createInterface = (...values: unknown[]) => new Interface(...(values as [Readable]));
  return { Interface, createInterface, promises: context.module('readline/promises') };
};

function interfaceClass({ module, realm }: ModuleContext) {
  const Emitter = module('events') as Events;
  const { StringDecoder: Decoder } = module('string_decoder') as {
    StringDecoder: new (encoding: string) => StringDecoder;
  };
  return class Interface extends Emitter {
    readonly #input: Readable;
    readonly #decoder = new Decoder('utf8');
    #rest = '';
    #isClosed = false;

    /** `(input)` or `({ input })`. */
    constructor(given: Readable | { readonly input: Readable; readonly signal?: AbortSignal }) {
      super();
      this.#input = 'input' in given ? given.input : given;
      this.#input.on('data', this.#onData);
      this.#input.on('end', this.#onEnd);
      this.#input.resume();
      const { signal } = given as { signal?: AbortSignal };
      if (signal?.aborted) realm.nextTick(() => this.close());
      else signal?.addEventListener('abort', () => this.close(), { once: true });
    }

    [Symbol.dispose](): void {
      this.close();
    }

    pause(): this {
      this.#input.pause();
      this.emit('pause');
      return this;
    }

    resume(): this {
      this.#input.resume();
      this.emit('resume');
      return this;
    }

    close(): void {
      if (this.#isClosed) return;
      this.#isClosed = true;
      this.#input.off('data', this.#onData);
      this.#input.off('end', this.#onEnd);
      this.pause();
      this.emit('close');
    }

    async *[Symbol.asyncIterator](): AsyncGenerator<string> {
      try {
        for await (const [line] of Emitter.on(this, 'line', { close: ['close'] })) yield line;
      } finally {
        this.close();
      }
    }

    /** A line ends with \n, \r\n or \r; what follows a \r may still be on its way. */
    readonly #onData = (chunk: Uint8Array | string): void => {
      this.#rest += typeof chunk === 'string' ? chunk : this.#decoder.write(chunk as Buffer);
      const lines = this.#rest.split(/\r\n|\n|\r(?!$)/);
      this.#rest = lines.pop() as string;
      for (const line of lines) this.emit('line', line);
    };

    readonly #onEnd = (): void => {
      const last = (this.#rest + this.#decoder.end()).replace(/\r$/, '');
      if (this.#rest !== '') this.emit('line', last);
      this.close();
    };
  };
}

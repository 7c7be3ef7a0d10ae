/** The `readable` and `writable` streams of a file or a connection. */
import type { ModuleContext } from '../modules/context.ts';

export abstract class Resource {
  readonly #context: ModuleContext;
  #readable: ReadableStream | undefined;
  #writable: WritableStream | undefined;

  constructor(context: ModuleContext) {
    this.#context = context;
  }

  abstract read(target: Uint8Array): Promise<number | null>;
  abstract write(bytes: Uint8Array): Promise<number>;
  /** Closes it unless it is closed. */
  abstract [Symbol.dispose](): void;

  get readable(): ReadableStream {
    this.#readable ??= readableOf(this.#context, this);
    return this.#readable;
  }

  get writable(): WritableStream {
    this.#writable ??= writableOf(this.#context, this);
    return this.#writable;
  }
}

function readableOf({ module }: ModuleContext, resource: Resource): ReadableStream {
  const { ReadableStream } = module('stream/web') as typeof import('node:stream/web');
  const target = new Uint8Array(65_536);
  return new ReadableStream(
    {
      async pull(controller) {
        const count = await resource.read(target).catch((error: unknown) => {
          resource[Symbol.dispose]();
          throw error;
        });
        if (count !== null) return controller.enqueue(target.slice(0, count));
        resource[Symbol.dispose]();
        controller.close();
      },
      cancel: () => resource[Symbol.dispose](),
    },
    { highWaterMark: 0 },
  ) as ReadableStream;
}

function writableOf({ module }: ModuleContext, resource: Resource): WritableStream {
  const { WritableStream } = module('stream/web') as typeof import('node:stream/web');
  const close = (): void => resource[Symbol.dispose]();
  const write = async (bytes: Uint8Array): Promise<void> => void (await resource.write(bytes));
  return new WritableStream({ write, close, abort: close }) as WritableStream;
}

/** The asynchronous form of a call. It takes effect at once, and settles in a later event. */
export async function settleLater<T>({ realm }: ModuleContext, run: () => T): Promise<T> {
  try {
    return run();
  } finally {
    await realm.passed();
  }
}

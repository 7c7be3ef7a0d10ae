/** `Blob` and `File`: the runtime's own, with the process's streams and clock. */
import type { Web } from './web.ts';

const real = Blob.prototype as unknown as Record<string, unknown>;

export function blobClasses(web: () => Web, nowMs: () => number): { Blob: unknown; File: unknown } {
  const methods: ThisType<Blob> = {
    /** One chunk, because the runtimes cut a blob into different ones. */
    stream() {
      return new (web().ReadableStream)({
        type: 'bytes',
        pull: async (controller) => {
          if (this.size > 0) controller.enqueue(new Uint8Array(await this.arrayBuffer()));
          controller.close();
          controller.byobRequest?.respond(0);
        },
      });
    },
    textStream() {
      return this.stream().pipeThrough(new (web().TextDecoderStream)() as never);
    },
    slice(...range: [number?, number?, string?]) {
      return withMethods(Blob.prototype.slice.apply(this, range), classes.Blob);
    },
  };
  /** The prototype is the runtime's, so each instance gets them. A subclass keeps its own. */
  const withMethods = (blob: Blob, made: unknown): Blob => {
    for (const [name, value] of Object.entries(methods)) {
      if (Reflect.get(blob, name) === real[name])
        Object.defineProperty(blob, name, { value, writable: true, configurable: true });
    }
    return Object.defineProperty(blob, 'constructor', {
      value: made,
      writable: true,
      configurable: true,
    });
  };
  const classes: { Blob: unknown; File: unknown } = {
    Blob: new Proxy(Blob, {
      construct: (Real, values, target) =>
        withMethods(Reflect.construct(Real, values, target), target),
    }),
    File: new Proxy(File, {
      // On Bun, files and blobs have one prototype, and only the class itself tells them apart.
      get: (Real, key, receiver) =>
        key === Symbol.hasInstance && receiver.prototype === Real.prototype
          ? (value: unknown) => value instanceof Real
          : Reflect.get(Real, key),
      construct(Real, [parts, name, options], target) {
        const dated = { ...options, lastModified: options?.lastModified ?? nowMs() };
        return withMethods(Reflect.construct(Real, [parts, name, dated], target), target);
      },
    }),
  };
  return classes;
}

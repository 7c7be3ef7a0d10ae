/**
 * Loads a CommonJS bundle that was built with Emscripten so that it is deterministic: it gets its
 * clock and randomness from the caller, sees no runtime, and its timers never fire.
 */
import { readBytes, readText } from './loader/package-files.ts';

export interface WasmMemory {
  readonly buffer: ArrayBuffer;
}

export interface Surroundings {
  /** Milliseconds since the epoch, with a fraction. It must advance between calls. */
  nowMs(): number;
  fillRandom(bytes: Uint8Array): void;
  /** Supplies the module for bytes that the bundle compiles; undefined for the usual one. */
  compile?(bytes: Int8Array): object | undefined;
}

interface Wasm {
  Memory: new (limits: object) => WasmMemory;
  Module: new (bytes: object) => object;
  Instance: new (module: object, imports: object) => { exports: Record<string, unknown> };
}

const { WebAssembly } = globalThis as unknown as { WebAssembly: Wasm };
const modules = new Map<string, object>();
const compiled = new Map<string, (...globals: unknown[]) => void>();

/** Compiles a `.wasm` file once per process. */
export function compileWasm(path: string, read: (path: string) => Uint8Array = readBytes): object {
  if (modules.has(path)) return modules.get(path)!;
  modules.set(path, new WebAssembly.Module(read(path)));
  return modules.get(path)!;
}

export const instantiateWasm = (
  module: object,
  imports: object,
): { exports: Record<string, unknown> } => new WebAssembly.Instance(module, imports);

/** A memory that never grows, so views of it stay valid. */
export const newWasmMemory = (pages: number): WasmMemory =>
  new WebAssembly.Memory({ initial: pages, maximum: pages });

/** Each call returns new exports that share no state with earlier ones. */
export function loadEmscripten(path: string, surroundings: Surroundings): unknown {
  const { nowMs, fillRandom, compile } = surroundings;
  const module = { exports: {} };
  const random = (): number => {
    const word = new Uint32Array(1);
    fillRandom(new Uint8Array(word.buffer));
    return word[0]! / 0x1_0000_0000;
  };
  const globals = {
    module,
    exports: module.exports,
    __filename: '/bundle.cjs',
    globalThis: { JSON, TextDecoder },
    ...{ process: undefined, window: undefined, document: undefined, location: undefined },
    Date: utcDate(nowMs),
    Math: Object.create(Math, { random: { value: random } }) as unknown,
    performance: { now: nowMs },
    crypto: { getRandomValues: fillRandom },
    setTimeout: (): number => 0,
    clearTimeout: (): void => {},
    WebAssembly: Object.create(WebAssembly, {
      Module: {
        value: new Proxy(WebAssembly.Module, {
          construct: (Real, [bytes]) => compile?.(bytes) ?? new Real(bytes),
        }),
      },
      // The real one resolves in a later turn of the real event loop.
      instantiate: {
        async value(code: object, imports: object): Promise<object> {
          const module = code instanceof WebAssembly.Module ? code : new WebAssembly.Module(code);
          const instance = new WebAssembly.Instance(module, imports);
          if (module !== code) return { module, instance };
          return instance;
        },
      },
    }) as unknown,
  };
  if (!compiled.has(path)) {
    const code = readText(path).replace(/\/\/# sourceMappingURL=\S*\s*$/, '');
    compiled.set(path, new Function(...Object.keys(globals), code) as () => void);
  }
  compiled.get(path)!(...Object.values(globals));
  return module.exports;
}

/** Taken before the guard replaces it. */
const RealDate = Date.prototype.constructor as DateConstructor;

function utcDate(nowMs: () => number): unknown {
  class UtcDate extends RealDate {
    static override now = nowMs;

    constructor(...parts: number[]) {
      super(parts.length > 1 ? RealDate.UTC(...(parts as [number])) : (parts[0] ?? nowMs()));
    }

    override getTimezoneOffset(): number {
      return 0;
    }
  }
  for (const part of ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds'] as const)
    UtcDate.prototype[`get${part}`] = RealDate.prototype[`getUTC${part}`];
  return UtcDate;
}

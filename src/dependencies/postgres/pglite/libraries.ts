/** Loads each shared library once, and gives each process its own copy of its variables. */
import type { CFunction, Kernel } from './kernel.ts';
import { type Area, PrivateCopy } from './memory.ts';
import { libraryModule } from './package.ts';

interface Library extends Area {
  readonly from: number;
  readonly initial: Uint8Array;
}

/** Where Emscripten's `struct dso` has the path. */
const pathAt = 36;

export class Libraries {
  readonly #kernel: Kernel;
  readonly #dlopen: CFunction;
  readonly #loaded = new Map<string, Library>();
  #loading: { readonly name: string; from: number; size: number } | null = null;

  constructor(kernel: Kernel, dlopen: CFunction) {
    this.#kernel = kernel;
    this.#dlopen = dlopen;
  }

  open(handle: number): number {
    const { runtime, memory, current } = this.#kernel;
    const name = runtime.UTF8ToString(handle + pathAt).replace(/.*\//, '');
    this.#loading = { name, from: 0, size: 0 };
    const result = this.#dlopen(handle);
    const { from, size } = this.#loading;
    this.#loading = null;
    if (result && size > 0)
      this.#loaded.set(name, { owner: null, from, initial: memory.bytes.slice(from, from + size) });
    const library = this.#loaded.get(name);
    if (library !== undefined && !current.copies.has(library)) {
      const copy = new PrivateCopy(memory, library, library.from, library.initial);
      current.copies.set(library, copy);
      copy.putInPlace();
    }
    return result;
  }

  /** Emscripten also compiles a small module for each JavaScript callback. */
  compile(bytes: Int8Array): object | undefined {
    const isLibrary = String.fromCharCode(...bytes.subarray(8, 24)).includes('dylink');
    return isLibrary ? libraryModule(this.#loading!.name, bytes) : undefined;
  }

  /** The first allocation of a load is for the library's variables. */
  calloc(count: number, size: number): number {
    const loading = this.#loading;
    if (loading === null || loading.size > 0) return this.#kernel.c.original_calloc!(count, size);
    loading.size = count * size;
    loading.from = this.#kernel.memory.reserve(loading.size);
    return loading.from;
  }
}

/** The linear memory of one server, and the ranges in it above the postmaster's heap. */
import { newWasmMemory, type WasmMemory } from '../../../node-runtime/emscripten.ts';
import { EngineLimit } from './errors.ts';

/** The bytes from `end` to `limit` are zero. */
export interface Extent {
  readonly start: number;
  end: number;
  readonly limit: number;
}

const pageBytes = 65_536;
/** Pages that are never written take no real memory. */
const totalBytes = 1_536 << 20;
/** The runtime's caches keep an old instance alive for several trials, so its memory is reused. */
const spares: WasmMemory[] = [];

export class Memory {
  readonly wasm: WasmMemory = spares.pop() ?? newWasmMemory(totalBytes / pageBytes);
  readonly bytes: Uint8Array = new Uint8Array(this.wasm.buffer);
  /** Static data, the C stack and the postmaster's heap. */
  readonly low: Extent = { start: 0, end: 0, limit: 32 << 20 };
  readonly #words = new Int32Array(this.wasm.buffer);
  readonly #all: Extent[] = [this.low];
  readonly #free: Extent[] = [];

  word(at: number): number {
    return this.#words[at >> 2]!;
  }

  setWord(at: number, value: number): void {
    this.#words[at >> 2] = value;
  }

  /** Throws EngineLimit. */
  allocate(least: number): Extent {
    const size = Math.ceil(least / pageBytes) * pageBytes;
    const at = this.#free.findIndex(({ start, limit }) => limit - start >= size);
    if (at >= 0) return this.#free.splice(at, 1)[0]!;
    const start = this.#all.at(-1)!.limit;
    if (start + size > totalBytes) throw new EngineLimit('ORDEAL_POSTGRES_MEMORY');
    this.#all.push({ start, end: start, limit: start + size });
    return this.#all.at(-1)!;
  }

  /** The address of `size` zero bytes that are never freed. */
  reserve(size: number): number {
    const extent = this.allocate(size);
    extent.end += size;
    return extent.start;
  }

  free(extent: Extent): void {
    this.bytes.fill(0, extent.start, extent.end);
    extent.end = extent.start;
    this.#free.push(extent);
  }

  /** Gives the memory to the next server. This one must never run again. */
  dispose(): void {
    if (this.#all.length === 0) return;
    for (const extent of this.#all.splice(0)) this.free(extent);
    spares.push(this.wasm);
  }
}

/** Addresses at which each process has its own contents. They are swapped only when needed. */
export interface Area {
  owner: PrivateCopy | null;
}

export class PrivateCopy {
  readonly #memory: Uint8Array;
  readonly #area: Area;
  #saved: Uint8Array;
  from: number;
  to: number;

  constructor({ bytes }: Memory, area: Area, from: number, contents: Uint8Array) {
    this.#memory = bytes;
    this.#area = area;
    this.#saved = contents.slice();
    this.from = from;
    this.to = from + contents.length;
  }

  putInPlace(): void {
    const { owner } = this.#area;
    if (owner === this) return;
    if (owner !== null) owner.#save();
    this.#memory.set(this.#saved.subarray(0, this.to - this.from), this.from);
    this.#area.owner = this;
  }

  #save(): void {
    const size = this.to - this.from;
    if (this.#saved.length < size) this.#saved = new Uint8Array(size + pageBytes);
    this.#saved.set(this.#memory.subarray(this.from, this.to));
  }
}

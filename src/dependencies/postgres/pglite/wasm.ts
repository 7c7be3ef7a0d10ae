/** Reads and writes as much of the WebAssembly binary format as PGlite's modules use. */

export const [i32, i64, f32, f64, noResult] = [0x7f, 0x7e, 0x7d, 0x7c, 0x40];

export const op = {
  unreachable: 0x00,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  brTable: 0x0e,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  drop: 0x1a,
  get: 0x20,
  set: 0x21,
  tee: 0x22,
  globalGet: 0x23,
  globalSet: 0x24,
  load: 0x28,
  store: 0x36,
  const: 0x41,
  leU: 0x4d,
  add: 0x6a,
  sub: 0x6b,
};

export const unsigned = (n: number): number[] =>
  n < 128 ? [n] : [(n & 127) | 128, ...unsigned(n >>> 7)];
const signed = (n: number): number[] =>
  n >= -64 && n < 64 ? [n & 127] : [(n & 127) | 128, ...signed(n >> 7)];
export const constant = (n: number): number[] => [op.const, ...signed(n)];
export const loadWord = (at: number): number[] => [op.const, 0, op.load, 2, ...unsigned(at)];

/** An import has a name, and any other function a body. */
export interface WasmFunction {
  readonly type: number;
  readonly name?: string;
  body?: Uint8Array;
}

export interface Wasm {
  readonly header: Uint8Array;
  readonly sections: readonly (readonly [id: number, bytes: Uint8Array])[];
  readonly types: readonly Record<'params' | 'results', Uint8Array>[];
  readonly functions: WasmFunction[];
  readonly exports: Map<string, { readonly kind: number; readonly index: number }>;
  /** The index of the global that points to the C stack; −1 if the module does not use it. */
  readonly stackPointer: number;
}

class Reader {
  readonly #bytes: Uint8Array;
  at = 0;

  constructor(bytes: Uint8Array = Uint8Array.of(0)) {
    this.#bytes = bytes;
  }

  byte(): number {
    return this.#bytes[this.at++]!;
  }

  number(): number {
    for (let value = 0, shift = 0; ; shift += 7) {
      const byte = this.byte();
      value |= (byte & 127) << shift;
      if ((byte & 128) === 0) return value;
    }
  }

  sized(): Uint8Array {
    const length = this.number();
    this.at += length;
    return this.#bytes.subarray(this.at - length, this.at);
  }

  text(): string {
    return new TextDecoder().decode(this.sized());
  }

  list<T>(read: (reader: Reader) => T): T[] {
    return Array.from({ length: this.number() }, () => read(this));
  }
}

const section = { types: 1, imports: 2, functions: 3, exports: 7, code: 10 };
export const kinds = { function: 0, table: 1, global: 3 };

export function parse(bytes: Uint8Array): Wasm {
  const file = new Reader(bytes);
  const sections: [number, Uint8Array][] = [];
  for (file.at = 8; file.at < bytes.length;) sections.push([file.byte(), file.sized()]);
  const entries = <T>(id: number, read: (reader: Reader) => T): T[] =>
    new Reader(sections.find((one) => one[0] === id)?.[1]).list(read);
  const types = entries(section.types, (r) => ({
    form: r.byte(),
    params: r.sized(),
    results: r.sized(),
  }));
  const functions: WasmFunction[] = [];
  const globals: string[] = [];
  entries(section.imports, (r) => {
    const [, name, kind] = [r.sized(), r.text(), r.byte()];
    if (kind === kinds.function) functions.push({ name, type: r.number() });
    else if (kind === kinds.global) {
      globals.push(name);
      r.at += 2;
    } else {
      if (kind === kinds.table) r.byte();
      for (let limits = 1 + (r.byte() & 1); limits > 0; limits--) r.number();
    }
  });
  const declared = entries(section.functions, (r) => r.number());
  for (const [at, body] of entries(section.code, (r) => r.sized()).entries())
    functions.push({ body, type: declared[at]! });
  const exports = new Map(
    entries(section.exports, (r) => [r.text(), { kind: r.byte(), index: r.number() }] as const),
  );
  const stackPointer = exports.get('__stack_pointer')?.index ?? globals.indexOf('__stack_pointer');
  return { header: bytes.subarray(0, 8), sections, types, functions, exports, stackPointer };
}

export function serialize({ header, sections, functions, exports }: Wasm): Uint8Array {
  const sized = (bytes: Uint8Array): Uint8Array => join([unsigned(bytes.length), bytes]);
  const list = (items: ArrayLike<number>[]): Uint8Array => join([unsigned(items.length), ...items]);
  const defined = functions.filter((one) => one.body);
  const changed = {
    [section.functions]: list(defined.map((one) => unsigned(one.type))),
    [section.exports]: list(
      [...exports].map(([name, { kind, index }]) =>
        join([sized(new TextEncoder().encode(name)), [kind], unsigned(index)]),
      ),
    ),
    [section.code]: list(defined.map((one) => sized(one.body!))),
  };
  return join([header, ...sections.flatMap(([id, bytes]) => [[id], sized(changed[id] ?? bytes)])]);
}

export function join(parts: readonly ArrayLike<number>[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** By opcode: how many operands it removes, and the type that it adds. 0xfc n is 0x100 + n. */
export const stackEffects: (readonly number[])[] = [];
// biome-ignore format: a table of first opcode, last opcode and effect. Later rows win.
for (const [first, last, ...effect] of [
  [0x01, 0x01, 0], [0x0d, 0x0d, 1], [0x1a, 0x1a, 1], [0x1b, 0x1b, 2], [0x21, 0x21, 1],
  [0x22, 0x22, 0], [0x23, 0x23, 0, i32], [0x24, 0x24, 1], [0x28, 0x2f, 1, i32],
  [0x29, 0x29, 1, i64], [0x2a, 0x2a, 1, f32], [0x2b, 0x2b, 1, f64], [0x30, 0x35, 1, i64],
  [0x36, 0x3e, 2], [0x3f, 0x3f, 0, i32], [0x41, 0x41, 0, i32], [0x42, 0x42, 0, i64],
  [0x43, 0x43, 0, f32], [0x44, 0x44, 0, f64], [0x45, 0x45, 0], [0x46, 0x66, 2, i32],
  [0x50, 0x50, 1, i32], [0x67, 0x69, 0], [0x6a, 0x78, 1], [0x79, 0x7b, 0], [0x7c, 0x8a, 1],
  [0x8b, 0x91, 0], [0x92, 0x98, 1], [0x99, 0x9f, 0], [0xa0, 0xa6, 1], [0xa7, 0xab, 1, i32],
  [0xac, 0xb1, 1, i64], [0xb2, 0xb6, 1, f32], [0xb7, 0xbb, 1, f64], [0xbc, 0xbc, 1, i32],
  [0xbd, 0xbd, 1, i64], [0xbe, 0xbe, 1, f32], [0xbf, 0xbf, 1, f64], [0xc0, 0xc4, 0],
  [0x100, 0x103, 1, i32], [0x104, 0x107, 1, i64], [0x10a, 0x10b, 3],
]) for (let code = first!; code <= last!; code++) stackEffects[code] = effect;

const immediates = new Uint8Array(0x120).fill(1, 0x20, 0x43).fill(2, 0x28, 0x3f);
for (const code of [op.block, op.loop, op.if, op.br, op.brIf, op.call, 0x10b]) immediates[code] = 1;
for (const code of [op.callIndirect, 0x10a]) immediates[code] = 2;

export interface Instruction {
  readonly code: number;
  /** Its first immediate. */
  readonly value: number;
  /** Those of a `br_table`. */
  readonly labels: readonly number[] | null;
  /** Its range in the body. */
  readonly from: number;
  readonly to: number;
}

export function decode(body: Uint8Array): { locals: number[]; instructions: Instruction[] } {
  const r = new Reader(body);
  const locals = r.list(() => Array<number>(r.number()).fill(r.byte())).flat();
  const instructions: Instruction[] = [];
  while (r.at < body.length) {
    const from = r.at;
    const first = r.byte();
    const code = first === 0xfc ? 0x100 + r.number() : first;
    const labels = code === op.brTable ? [...r.list(() => r.number()), r.number()] : null;
    if (code === 0x43 || code === 0x44) r.at += code === 0x43 ? 4 : 8;
    const value = immediates[code]! > 0 ? r.number() : 0;
    if (immediates[code] === 2) r.number();
    instructions.push({ code, value, labels, from, to: r.at });
  }
  return { locals, instructions };
}

/**
 * Rewrites a module so that its call stack can be saved to memory and rebuilt, as Asyncify does.
 *
 * While the word at `address.switching` is 1, a function that is returned to saves its locals and
 * the number of the call site, and returns. A function that is entered calls its twin, an appended
 * copy that restores the locals and jumps to that call. The state is in linear memory, so shared
 * libraries use it too, and no function index changes.
 *
 * Each function also takes an estimate of its native frame from the C stack. PostgreSQL's own
 * `max_stack_depth` then ends a recursion at the same depth on every runtime.
 */
import { address } from './layout.ts';
import type { Instruction, Wasm, WasmFunction } from './wasm.ts';
import {
  constant,
  decode,
  f32,
  f64,
  i32,
  i64,
  join,
  loadWord,
  noResult,
  op,
  stackEffects,
  unsigned,
} from './wasm.ts';

/** `suspends` returns undefined if the answer depends on what the function calls. */
export function makeSuspendable(
  wasm: Wasm,
  suspends: (one: WasmFunction, index: number) => boolean | undefined,
): void {
  const { functions } = wasm;
  const callers = functions.map((): number[] => []);
  const suspending = new Set<number>();
  functions.forEach((one, index) => {
    const known = suspends(one, index);
    if (known) suspending.add(index);
    if (known !== undefined || !one.body) return;
    for (const { code, value } of decode(one.body).instructions) {
      if (code === op.callIndirect) suspending.add(index);
      if (code === op.call) callers[value]!.push(index);
    }
  });
  for (const index of suspending) for (const caller of callers[index]!) suspending.add(caller);
  for (const index of suspending) {
    const { body, type } = functions[index]!;
    if (!body) continue;
    const { locals, instructions } = decode(body);
    const source = { body, type, locals, tree: toTree(instructions, suspending) };
    functions[index]!.body = new Rewriter(wasm, source, functions.length).body();
    functions.push({ type, body: new Rewriter(wasm, source, null).body() });
  }
}

interface Node {
  readonly instruction: Instruction;
  readonly arms: Node[][] | null;
  /** The number of the last call in it that can suspend; 0 if it has none. */
  readonly lastSite: number;
}

interface Source {
  readonly body: Uint8Array;
  readonly type: number;
  readonly locals: readonly number[];
  readonly tree: readonly Node[];
}

const jumps = new Set([op.unreachable, op.br, op.brTable, op.return]);
const zeroBytes = { [i32]: 1, [i64]: 1, [f32]: 4, [f64]: 8 };

/** Nests the instructions and numbers the call sites. Drops unreachable code. */
function toTree(instructions: readonly Instruction[], suspending: ReadonlySet<number>): Node[] {
  let [at, sites] = [0, 0];
  const armsOf = (code: number): Node['arms'] => {
    if (code < op.block || code > op.if) return null;
    const first = sequence();
    return instructions[at - 1]!.code === op.else ? [first, sequence()] : [first];
  };
  const sequence = (): Node[] => {
    const nodes: Node[] = [];
    for (let isDead = false; ;) {
      const instruction = instructions[at++]!;
      const { code, value } = instruction;
      if (code === op.end || code === op.else) return nodes;
      const before = sites;
      const arms = armsOf(code);
      if (code === op.callIndirect || (code === op.call && suspending.has(value))) sites++;
      if (!isDead) nodes.push({ instruction, arms, lastSite: sites > before ? sites : 0 });
      isDead ||= jumps.has(code);
    }
  };
  return sequence();
}

/** Room for its locals, and for the temporary values that a compiler spills. */
const nativeFrameBytes = ({ body, locals }: Source): number =>
  (96 + 8 * locals.length + body.length / 16) & ~15;

class Rewriter {
  readonly #wasm: Wasm;
  readonly #source: Source;
  /** The index of the twin; null while the twin itself is written. */
  readonly #twin: number | null;
  readonly #locals: number[];
  /** The local with the call site to jump to, or 0 in normal execution. */
  readonly #site: number[];
  readonly #slots: number[] = [];
  readonly #out: number[] = [];
  /** The new depth of each label of the original code. Depth 0 saves the frame, and 1 returns. */
  readonly #labels: number[] = [];

  constructor(wasm: Wasm, source: Source, twin: number | null) {
    this.#wasm = wasm;
    this.#source = source;
    this.#twin = twin;
    this.#locals = [...wasm.types[source.type]!.params, ...source.locals, i32];
    this.#site = unsigned(this.#locals.length - 1);
  }

  body(): Uint8Array {
    this.#sequence(this.#source.tree, 1, 1);
    const { params, results } = this.#wasm.types[this.#source.type]!;
    const locals = this.#locals;
    const frame = unsigned(locals.length);
    const variables = [...locals.slice(params.length), i32];
    // The opcodes for i32, i64, f32 and f64 are consecutive.
    const access = (code: number, at: number): number[] => [
      code + i32 - locals[at]!,
      0,
      ...unsigned(at * 8),
    ];
    const readFrames = [...loadWord(address.frames), op.set, ...frame];
    const moveFrames = (code: number): Uint8Array =>
      join([
        constant(0),
        loadWord(address.frames),
        constant(locals.length * 8),
        [code, op.store, 2],
        unsigned(address.frames),
      ]);
    const entry =
      this.#twin === null
        ? [
            readFrames,
            moveFrames(op.add),
            ...locals.map((_, at) => [
              op.get,
              ...frame,
              ...access(op.load, at),
              op.set,
              ...unsigned(at),
            ]),
          ]
        : [
            [...loadWord(address.switching), op.if, noResult],
            ...Array.from(params, (_, at) => [op.get, at]),
            [op.call, ...unsigned(this.#twin), op.return, op.end],
            this.#moveStack(op.sub),
          ];
    return join([
      unsigned(variables.length),
      ...variables.map((type) => [1, type]),
      ...entry,
      [op.block, i32, op.block, results[0] ?? noResult],
      this.#out,
      [op.end, ...this.#moveStack(op.add), op.return, op.end],
      [op.set, ...this.#site],
      moveFrames(op.sub),
      readFrames,
      ...locals.map((_, at) => [
        op.get,
        ...frame,
        op.get,
        ...unsigned(at),
        ...access(op.store, at),
      ]),
      ...Array.from(results, (type) => [
        op.const + i32 - type,
        ...new Uint8Array(zeroBytes[type]!),
      ]),
      [op.end],
    ]);
  }

  #moveStack(code: number): number[] {
    if (this.#wasm.stackPointer < 0) return [];
    const global = unsigned(this.#wasm.stackPointer);
    const size = constant(nativeFrameBytes(this.#source));
    return [op.globalGet, ...global, ...size, code, op.globalSet, ...global];
  }

  /** A local for an operand. Height 0 is kept for the stack pointer. */
  #slot(height: number, type: number): number[] {
    const key = height * 4 + i32 - type;
    this.#slots[key] ??= this.#locals.push(type) - 1;
    return unsigned(this.#slots[key]);
  }

  /** `base` is the number of slots that enclosing blocks use. */
  #sequence(nodes: readonly Node[], outer: number, base: number): void {
    this.#labels.push(outer);
    const targets = nodes.filter((node) => node.lastSite > 0);
    const needsJump = targets.length > 0 && targets.at(-1) !== nodes[0];
    let depth = outer + (needsJump && this.#twin === null ? this.#jumpTo(targets) : 0);
    const stack: number[] = [];
    for (const node of nodes) {
      if (node.lastSite > 0 && needsJump) {
        this.#land(node.instruction, stack, base);
        if (this.#twin === null) depth--;
      }
      this.#copy(node.instruction, depth);
      for (const arm of node.arms ?? []) {
        this.#sequence(arm, depth + 1, base + stack.length);
        this.#out.push(arm === node.arms!.at(-1) ? op.end : op.else);
      }
      if (node.arms === null && node.lastSite > 0) this.#afterCall(node, depth);
      this.#track(node, stack);
    }
    this.#labels.pop();
  }

  /** Opens one block for each target, and returns their number. */
  #jumpTo(targets: readonly Node[]): number {
    const [out, site] = [this.#out, this.#site];
    for (const _ of targets) out.push(op.block, noResult);
    out.push(op.get, ...site, op.if, noResult);
    for (const [at, { lastSite }] of targets.slice(0, -1).entries())
      out.push(op.get, ...site, ...constant(lastSite), op.leU, op.brIf, ...unsigned(at + 1));
    out.push(op.br, ...unsigned(targets.length), op.end);
    return targets.length;
  }

  /** Operands cross the end of the block in locals, so an `if` takes the same arm again. */
  #land(target: Instruction, stack: readonly number[], base: number): void {
    const out = this.#out;
    for (let at = stack.length - 1; at >= 0; at--)
      out.push(op.set, ...this.#slot(base + at, stack[at]!));
    if (this.#isInvoke(target))
      out.push(op.globalGet, ...unsigned(this.#wasm.stackPointer), op.set, ...this.#slot(0, i32));
    if (this.#twin === null) out.push(op.end);
    for (let at = 0; at < stack.length; at++)
      out.push(op.get, ...this.#slot(base + at, stack[at]!));
  }

  /** After a longjmp, these imports restore the stack pointer that they saw when they resumed. */
  #isInvoke({ code, value }: Instruction): boolean {
    return code === op.call && this.#wasm.functions[value]!.name?.startsWith('invoke_') === true;
  }

  #copy({ code, value, labels, from, to }: Instruction, depth: number): void {
    const out = this.#out;
    if (code === op.return) out.push(op.br, ...unsigned(depth - 1));
    else if (code === op.br || code === op.brIf || labels) {
      out.push(code, ...(labels ? unsigned(labels.length - 1) : []));
      for (const label of labels ?? [value])
        out.push(...unsigned(depth - this.#labels.at(-1 - label)!));
    } else for (let at = from; at < to; at++) out.push(this.#source.body[at]!);
  }

  #afterCall({ instruction, lastSite }: Node, depth: number): void {
    const out = this.#out;
    out.push(...constant(lastSite), ...loadWord(address.switching));
    out.push(op.brIf, ...unsigned(depth), op.drop);
    if (this.#twin !== null) return;
    out.push(op.const, 0, op.set, ...this.#site);
    if (this.#isInvoke(instruction))
      out.push(op.get, ...this.#slot(0, i32), op.globalSet, ...unsigned(this.#wasm.stackPointer));
  }

  /** Applies a node to the types of the operands. */
  #track({ instruction: { code, value }, arms }: Node, stack: number[]): void {
    if (code === op.if || code === op.callIndirect) stack.pop();
    if (arms) {
      if (value !== noResult) stack.push(value);
    } else if (code === op.call || code === op.callIndirect) {
      const { types, functions } = this.#wasm;
      const { params, results } = types[code === op.call ? functions[value]!.type : value]!;
      stack.splice(stack.length - params.length, params.length, ...results);
    } else if (code === op.get) stack.push(this.#locals[value]!);
    else if (!jumps.has(code)) applyEffect(code, stack);
  }
}

function applyEffect(code: number, stack: number[]): void {
  const effect = stackEffects[code];
  if (!effect) throw new Error(`unsupported WebAssembly opcode 0x${code.toString(16)}`);
  stack.length -= effect[0]!;
  if (effect[1]) stack.push(effect[1]);
}

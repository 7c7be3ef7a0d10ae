/** Intercepts built-in SQL functions and utility statements, wherever they are called from. */
import { assert } from '../../../base/assert.ts';
import type { Engine } from './engine.ts';

export interface FunctionCall {
  readonly arguments: readonly bigint[];
  text(index: number): string;
  float(index: number): number;
  /** Runs PostgreSQL's own implementation. */
  original(): bigint;
}

export type Replacement = (call: FunctionCall) => bigint;

/** The size of an entry of `fmgr_builtins`: OID, argument count and flags, name, function. */
const entryBytes = 16;
/** Where `FunctionCallInfoBaseData` has its argument count and its first argument. */
const [countAt, argumentsAt, argumentBytes] = [18, 24, 16];

/** The address of each built-in function's entry. It is the same in every instance. */
let entries: Map<string, number> | undefined;

/** `replacements` has the functions by their names in C. */
export function replaceFunctions(engine: Engine, replacements: Record<string, Replacement>): void {
  entries ??= findEntries(engine);
  for (const [name, replacement] of Object.entries(replacements)) {
    const entry = entries.get(name);
    assert(entry !== undefined, `PostgreSQL has the function ${name}`);
    const original = engine.functionAt(engine.memory.getUint32(entry + 12, true));
    const pointer = engine.callback('ji', (info) => {
      const { memory, module, c } = engine;
      const at = (index: number): number => info + argumentsAt + index * argumentBytes;
      const length = memory.getInt16(info + countAt, true);
      return replacement({
        arguments: Array.from({ length }, (_, index) => memory.getBigInt64(at(index), true)),
        text: (index) =>
          module.UTF8ToString(c.text_to_cstring!(engine.memory.getUint32(at(index), true))),
        float: (index) => memory.getFloat64(at(index), true),
        original: () => original(info),
      });
    });
    engine.memory.setUint32(entry + 12, pointer, true);
  }
}

/** The table is not exported. It is sorted by OID, and starts with the OIDs 3, 31 and 33. */
function findEntries({ module }: Engine): Map<string, number> {
  const words = new Uint32Array(module.HEAPU8.buffer);
  const step = entryBytes / 4;
  let at = words.findIndex(
    (oid, index) => oid === 3 && words[index + step] === 31 && words[index + 2 * step] === 33,
  );
  const found = new Map<string, number>();
  for (let last = 0; words[at]! > last && words[at]! < 10_000; at += step) {
    last = words[at]!;
    found.set(module.UTF8ToString(words[at + 2]!), at * 4);
  }
  return found;
}

export interface Utility {
  /** The type of its parse node, such as `LISTENSTMT`. */
  readonly type: string;
  /** The first field of that name in the parse tree; null if it is empty or missing. */
  field(name: string): string | null;
}

/** `intercept` calls `run` to let PostgreSQL execute the statement. */
export function interceptUtilities(
  engine: Engine,
  intercept: (statement: Utility, run: () => void) => void,
): void {
  const { c, module } = engine;
  const pointer = engine.callback('viiiiiiii', (...values) => {
    const address = c.nodeToString!(values[0]!);
    const whole = module.UTF8ToString(address);
    c.pfree!(address);
    const tree = whole.slice(whole.indexOf(':utilityStmt'));
    const field = (name: string): string | null => {
      const token = new RegExp(` :${name} ((?:\\\\.|[^ }])+)`, 's').exec(tree)?.[1] ?? '<>';
      return token === '<>' ? null : token.replace(/\\(.)/gs, '$1');
    };
    const type = /\{(\w+)/.exec(tree)![1]!;
    intercept({ type, field }, () => void c.standard_ProcessUtility!(...values));
  });
  engine.memory.setUint32(engine.addressOf('ProcessUtility_hook'), pointer, true);
}

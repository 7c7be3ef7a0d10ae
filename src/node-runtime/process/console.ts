/** `console`: lines for the output of the process, without colours. */

import { formatWithOptions, inspect } from 'node:util';
import { callable } from '../modules/callable.ts';
import type { Output, Realm } from './realm.ts';

type Print = (...values: unknown[]) => void;

interface Target {
  readonly print: (stream: Output, text: string) => void;
  readonly nowMs: () => number;
  readonly style?: Style;
}

/** Options of the class `Console`. */
interface Style {
  readonly colorMode?: boolean | 'auto';
  readonly inspectOptions?: object;
  readonly groupIndentation?: number;
}

export function simulatedConsole(
  realm: Realm,
  process: object,
  nowMs: () => number,
): Record<string, unknown> {
  const print = (stream: Output, text: string): void => {
    // Only a stream that the program has used can be patched. Creating one loads node:stream.
    const used = Object.getOwnPropertyDescriptor(process, stream)?.value;
    if (used !== undefined && Object.hasOwn(used, 'write')) used.write(text);
    else realm.output(stream, text);
  };
  const createTask = (): object => ({ run: (task: () => unknown) => task() });
  return { ...consoleOn({ print, nowMs }), createTask, Console: consoleClass(nowMs) };
}

const methodNames = Object.keys(consoleOn({ print() {}, nowMs: () => 0 }));

/** Console on streams of the caller's own. */
function consoleClass(nowMs: () => number): unknown {
  type Stream = { write(text: string): unknown };
  type Options = Style & { stdout: Stream; stderr?: Stream };
  const consoles = new WeakMap<object, Record<string, Print>>();
  const initialize = (console: Record<string, Print>, first: Stream | Options, second?: Stream) => {
    const options: Options = 'stdout' in first ? first : { stdout: first, stderr: second ?? first };
    const print = (stream: Output, text: string) =>
      void (options[stream] ?? options.stdout).write(text);
    consoles.set(console, consoleOn({ print, nowMs, style: options }));
    for (const name of methodNames) console[name] = console[name]!.bind(console);
  };
  const methods = methodNames.map((name) => [
    name,
    function (this: object, ...values: unknown[]) {
      consoles.get(this)![name]!(...values);
    },
  ]);
  return callable('Console', Object, initialize, Object.fromEntries(methods));
}

function consoleOn({ print, nowMs, style = {} }: Target): Record<string, Print> {
  const { colorMode, inspectOptions, groupIndentation = 2 } = style;
  const options = { colors: colorMode === true, ...inspectOptions };
  const counts = new Map<string, number>();
  const timers = new Map<string, number>();
  let indent = '';
  const line = (stream: Output): Print => {
    return (...values) => {
      const text = formatWithOptions(options, ...values);
      print(stream, `${indent}${text.replaceAll('\n', `\n${indent}`)}\n`);
    };
  };
  const [out, err] = [line('stdout'), line('stderr')];
  const told = (label: string, ...more: unknown[]): void => {
    const since = timers.get(label);
    if (since !== undefined) out(`${label}: ${nowMs() - since}ms`, ...more);
  };
  return {
    log: out,
    info: out,
    debug: out,
    dirxml: out,
    error: err,
    warn: err,
    trace: (...values) => err('Trace:', ...values),
    dir: (value, options) => out(inspect(value, { customInspect: false, ...(options as object) })),
    table: (value) => out(inspect(value)),
    assert(condition, ...values) {
      if (!condition) err('Assertion failed', ...values);
    },
    group(...values) {
      if (values.length > 0) out(...values);
      indent += ' '.repeat(groupIndentation);
    },
    groupCollapsed(...values) {
      if (values.length > 0) out(...values);
      indent += ' '.repeat(groupIndentation);
    },
    groupEnd: () => {
      indent = indent.slice(groupIndentation);
    },
    count(label = 'default') {
      const count = (counts.get(String(label)) ?? 0) + 1;
      counts.set(String(label), count);
      out(`${label}: ${count}`);
    },
    countReset: (label = 'default') => void counts.delete(String(label)),
    time: (label = 'default') => void timers.set(String(label), nowMs()),
    timeLog: (label = 'default', ...values) => told(String(label), ...values),
    timeEnd(label = 'default') {
      told(String(label));
      timers.delete(String(label));
    },
    clear() {},
    // As in Node, these have an effect only under an inspector.
    profile() {},
    profileEnd() {},
    timeStamp() {},
  };
}

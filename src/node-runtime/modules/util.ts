/** node:util. Its functions that compute only are the runtime's own. */
import { parseEnv } from '../process/env-files.ts';
import type { Realm } from '../process/realm.ts';
import { callerFrames } from '../source/stacks.ts';
import { checkInteger } from './arguments.ts';
import { codedError, type MakeModule, type ModuleContext } from './context.ts';
import { copyOf, runtimeModule } from './runtime.ts';

type Callback = (error: unknown, value?: unknown) => void;
type AnyFunction = (...values: unknown[]) => unknown;

const { types } = runtimeModule('util') as unknown as typeof import('node:util');
const isObject = (value: unknown): boolean => value !== null && typeof value === 'object';

/** Node 23 has removed them. The packages of older services use them. */
const typeChecks: Record<string, (value: unknown) => boolean> = {
  isBoolean: (value) => typeof value === 'boolean',
  isBuffer: Buffer.isBuffer,
  isDate: types.isDate,
  isError: (value) => types.isNativeError(value) || value instanceof Error,
  isFunction: (value) => typeof value === 'function',
  isNull: (value) => value === null,
  isNullOrUndefined: (value) => value === null || value === undefined,
  isNumber: (value) => typeof value === 'number',
  isObject,
  isPrimitive: (value) => !isObject(value) && typeof value !== 'function',
  isRegExp: types.isRegExp,
  isString: (value) => typeof value === 'string',
  isSymbol: (value) => typeof value === 'symbol',
  isUndefined: (value) => value === undefined,
};

/** These would use the real timers or signals, and so are refused. */
const usesHost = (key: string): boolean => /^(debounce|throttle|setTraceSigInt)$/.test(key);

export const makeUtil: MakeModule = (context) => {
  const { realm, process, module } = context;
  const util = copyOf('util', usesHost);
  const parseArgs = util.parseArgs as AnyFunction;
  return Object.assign(util, typeChecks, {
    types: module('util/types'),
    callbackify: callbackify(realm),
    debuglog: (section: string) => debugLog(context, section),
    debug: (section: string) => debugLog(context, section),
    deprecate: (run: unknown) => run,
    styleText: styling(util.styleText as AnyFunction, process.env),
    getCallSites,
    markPromiseAsHandled: (promise: Promise<unknown>) => void promise.catch(() => {}),
    parseEnv,
    parseArgs: (options: object = {}) =>
      parseArgs({ args: (process as unknown as { argv: string[] }).argv.slice(2), ...options }),
    aborted: (signal: AbortSignal) =>
      new Promise<void>((resolve) => {
        if (signal.aborted) resolve();
        else signal.addEventListener('abort', () => resolve(), { once: true });
      }),
  });
};

interface StyleOptions {
  readonly validateStream?: boolean;
  readonly stream?: { readonly isTTY?: boolean };
}

/** The machine has no terminal, so its `FORCE_COLOR` decides. */
function styling(style: AnyFunction, env: Readonly<Record<string, string>>): unknown {
  return (format: unknown, text: string, { validateStream = true, stream }: StyleOptions = {}) => {
    const styled = style(format, text, { validateStream: false });
    const forced = env.FORCE_COLOR;
    const hasColors = forced === undefined ? stream?.isTTY : /^([123]|true)?$/.test(forced);
    return hasColors || !validateStream ? styled : text;
  };
}

/** The frames of the program, at the lines of its sources. */
function getCallSites(first?: number | object): object[] {
  const count = typeof first === 'number' ? checkInteger('frameCount', first, 1, 200) : 10;
  return callerFrames()
    .slice(0, count)
    .map(({ name, file, line, column }) => ({
      functionName: name,
      scriptId: file,
      scriptName: file,
      lineNumber: line,
      column,
      columnNumber: column,
    }));
}

/** A function that promises, as one that calls back in a tick of its own. */
function callbackify(realm: Realm) {
  return (run: (...values: unknown[]) => Promise<unknown>) =>
    function (this: unknown, ...values: unknown[]): void {
      const callback = values.pop() as Callback;
      run.apply(this, values).then(
        (value) => realm.nextTick(() => callback(null, value)),
        (error: unknown) =>
          realm.nextTick(() =>
            callback(
              error ??
                codedError('ERR_FALSY_VALUE_REJECTION', 'Promise was rejected with a falsy value'),
            ),
          ),
      );
    };
}

function debugLog({ process, globals }: ModuleContext, section: string): unknown {
  const enabled = new RegExp(`(^|,)${section}(,|$)`, 'i').test(process.env.NODE_DEBUG ?? '');
  const { error } = globals.console as { error: AnyFunction };
  const log = enabled
    ? (...values: unknown[]) => void error(`${section.toUpperCase()}:`, ...values)
    : () => {};
  return Object.assign(log, { enabled });
}

/** Loads the WebAssembly query engine, and closes the gaps between it and the native one. */
import { Buffer } from 'node:buffer';
import { compileWasm } from '../../emscripten.ts';
import { isFile, readText } from '../../loader/package-files.ts';
import type { ModuleContext } from '../../modules/context.ts';
import type { Pool } from './pool.ts';

export interface Engine {
  request(...values: unknown[]): Promise<unknown>;
  requestBatch(...values: unknown[]): Promise<unknown>;
  transaction(action: string, headers: object, details: { maxWait: number }): Promise<unknown>;
}

/** `engine` is the path of its files, without the extension. */
export function compileEngine(engine: string): object {
  if (isFile(`${engine}.wasm`)) return compileWasm(`${engine}.wasm`);
  return compileWasm(`${engine}.wasm-base64.js`, (path) =>
    Buffer.from(/AGFzbQ[^"'`]+/.exec(readText(path))![0], 'base64'),
  );
}

/** The engine never clears the timer of a transaction, which would keep the process alive. */
export function withUnrefTimers(bindings: Record<string, unknown>): object {
  const name = Object.keys(bindings).find((one) => one.startsWith('__wbg_setTimeout_'))!;
  const setTimer = bindings[name] as (...values: unknown[]) => { unref(): unknown };
  return { ...bindings, [name]: (...values: unknown[]) => setTimer(...values).unref() };
}

/** The engine runs requests that start together as one task, so all would get one source line. */
export function separateRequests(engine: Engine, { module }: ModuleContext): void {
  const { setImmediate } = module('timers/promises') as typeof import('node:timers/promises');
  for (const name of ['request', 'requestBatch'] as const) {
    const send = engine[name].bind(engine);
    engine[name] = (...values) => setImmediate().then(() => send(...values));
  }
}

/** The engine applies `maxWait` to its own pool, which it does not have with an adapter. */
export function enforceMaxWait(engine: Engine, pool: Pool): void {
  const transaction = engine.transaction.bind(engine);
  engine.transaction = (action, headers, details) => {
    const run = (): Promise<unknown> => transaction(action, headers, details);
    return action === 'start' ? pool.reserving(details.maxWait, run) : run();
  };
}

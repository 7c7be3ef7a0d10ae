/** The runtime's own modules, for those of the simulated machine that are made of them. */
import { exportsOf } from '../loader/builtin-names.ts';
import { defineLazily } from '../process/globals.ts';
import { refusedCall } from './refusals.ts';

type Members = Record<string, unknown>;

/** For a function of Node that Deno or Bun lacks. */
export const lackingAdvice = 'the runtime that runs Ordeal lacks it; run Ordeal on Node';

/** The module itself; null where the runtime has none of this name. */
export function runtimeModule(name: string): Members | null {
  return (process.getBuiltinModule(`node:${name}`) as Members | undefined) ?? null;
}

/**
 * A copy with Node's exports, so that what a package puts there stays in its process, and that it
 * finds the same names on every runtime.
 */
export function copyOf(name: string, without: (key: string) => boolean = () => false): Members {
  const module = runtimeModule(name) ?? {};
  const copy: Members = {};
  for (const key of exportsOf(name).filter((one) => !without(one))) {
    const descriptor = Object.getOwnPropertyDescriptor(module, key);
    if (descriptor === undefined) copy[key] = refusedCall(name, key, lackingAdvice);
    else if (descriptor.get !== undefined) defineLazily(copy, key, () => module[key]);
    else copy[key] = descriptor.value;
  }
  return copy;
}

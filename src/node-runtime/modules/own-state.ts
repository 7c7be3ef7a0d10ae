/**
 * Modules that show the process itself: node:process, node:console, node:module.
 */
import { builtinNames, isBuiltin } from '../loader/builtin-names.ts';
import { RefusedError } from '../loader/refused.ts';
import type { MakeModule } from './context.ts';

export const makeProcess: MakeModule = ({ process }) => process;
export const makeConsole: MakeModule = ({ globals }) => globals.console;

export const makeModule: MakeModule = ({ loader }) => {
  const hook = (name: string) => (): never => {
    throw new RefusedError(
      `node:module.${name}`,
      'modules of a simulated process are loaded as they are',
    );
  };
  const { Module } = loader.commonJs;
  return Object.assign(Module, {
    Module,
    builtinModules: [...builtinNames],
    isBuiltin,
    register: hook('register'),
    registerHooks: hook('registerHooks'),
    syncBuiltinESMExports() {},
    enableCompileCache() {},
    findSourceMap: () => undefined,
  });
};

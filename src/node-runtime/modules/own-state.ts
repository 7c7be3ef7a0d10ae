/**
 * Modules that show the process itself: node:process, node:console, node:module.
 */
import { builtinModules, isBuiltin } from '../loader/builtin-names.ts';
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
    builtinModules: [...builtinModules].map((name) => (isBuiltin(name) ? name : `node:${name}`)),
    isBuiltin,
    register: hook('register'),
    registerHooks: hook('registerHooks'),
    syncBuiltinESMExports() {},
    // The loader keeps compiled code and applies source maps by itself.
    constants: { compileCacheStatus: { FAILED: 0, ENABLED: 1, ALREADY_ENABLED: 2, DISABLED: 3 } },
    enableCompileCache: () => ({ status: 3 }),
    getCompileCacheDir: () => undefined,
    flushCompileCache() {},
    getSourceMapsSupport: () => ({ enabled: true, nodeModules: false, generatedCode: false }),
    setSourceMapsSupport() {},
    findSourceMap: () => undefined,
  });
};

/**
 * An ECMAScript module as one process has it: linked to what it imports, then run once, after that.
 */
import { isCompiled } from '../typescript/compiled-files.ts';
import type { CompiledModule } from './compile.ts';
import { type Namespace, show } from './namespace.ts';

export interface LinkedModule {
  readonly path: string;
  readonly compiled: CompiledModule;
  readonly namespace: Namespace;
  readonly imports: Namespace[];
  readonly dependencies: Dependency[];
  isAsync: boolean;
  state: 'linked' | 'running' | 'done' | 'failed';
  /** Hands over the getters of its exports. */
  getters: Record<string, () => unknown>;
  /** The second half of the body, behind its `yield`. */
  run: (() => undefined | Promise<void>) | null;
  done: Promise<void> | null;
  error: unknown;
}

export type Dependency =
  | { readonly is: 'module'; readonly module: LinkedModule }
  | { readonly is: 'other'; readonly fill: () => void };

const starsOf = ({ compiled, dependencies, imports }: LinkedModule) =>
  compiled.stars
    .map((specifier) => compiled.imports.indexOf(specifier))
    .map((index) => ({ dependency: dependencies[index]!, from: imports[index]! }));

/** Its exports, with those of `export *`. CommonJS has no names before it has run. */
function gettersOf(module: LinkedModule, seen: Set<LinkedModule>): Map<string, () => unknown> {
  const getters = new Map(Object.entries(module.getters));
  seen.add(module);
  for (const { dependency, from } of starsOf(module)) {
    if (dependency.is === 'module' && seen.has(dependency.module)) continue;
    const others =
      dependency.is === 'module'
        ? gettersOf(dependency.module, seen)
        : Object.keys(from).map((name) => [name, () => from[name]] as const);
    for (const [name, get] of others) {
      if (name !== 'default' && !getters.has(name)) getters.set(name, get);
    }
  }
  return getters;
}

/** Fills the namespace, in the order of the names. */
export function showNames(module: LinkedModule): void {
  const getters = gettersOf(module, new Set());
  for (const name of [...getters.keys()].sort()) {
    if (!(name in module.namespace)) show(module.namespace, name, getters.get(name)!);
  }
}

function exportsScripts(module: LinkedModule, seen = new Set<LinkedModule>()): boolean {
  if (seen.has(module)) return false;
  seen.add(module);
  return starsOf(module).some(
    ({ dependency }) => dependency.is === 'other' || exportsScripts(dependency.module, seen),
  );
}

/** Throws if it imports a name that a module does not export. TypeScript may import a type. */
export function checkImportedNames({ path, compiled, dependencies }: LinkedModule): void {
  if (isCompiled(path)) return;
  for (const [index, name] of compiled.importedNames) {
    const dependency = dependencies[index]!;
    if (dependency.is === 'other' || name in dependency.module.namespace) continue;
    if (exportsScripts(dependency.module)) continue;
    throw new SyntaxError(
      `The requested module '${compiled.imports[index]}' does not provide an export named '${name}'`,
    );
  }
}

/**
 * Settles when the module and all before it have run; null if they already have. A module that
 * awaits holds up its importers, but not its siblings. A cycle is not waited for.
 */
export function evaluate(
  module: LinkedModule,
  importers: readonly LinkedModule[] = [],
): Promise<void> | null {
  if (module.state === 'done') return null;
  if (module.state === 'running') return importers.includes(module) ? null : module.done;
  if (module.state === 'failed') throw module.error;
  module.state = 'running';
  const fail = (error: unknown): never => {
    module.state = 'failed';
    module.error = error;
    throw error;
  };
  const finish = (): void => {
    module.state = 'done';
  };
  const run = (): undefined | Promise<void> => {
    if (module.compiled.stars.length > 0) showNames(module);
    return module.run?.();
  };
  try {
    const path = [...importers, module];
    const pending = module.dependencies.flatMap((dependency) => begin(dependency, path) ?? []);
    const running = pending.length > 0 ? Promise.all(pending).then(run) : run();
    if (running === undefined) finish();
    else module.done = running.then(finish, fail);
  } catch (error) {
    fail(error);
  }
  // Its importer reports a failure, unless a sibling has failed first.
  module.done?.catch(() => {});
  return module.done;
}

function begin(dependency: Dependency, importers: readonly LinkedModule[]): Promise<void> | null {
  if (dependency.is === 'module') return evaluate(dependency.module, importers);
  dependency.fill();
  return null;
}

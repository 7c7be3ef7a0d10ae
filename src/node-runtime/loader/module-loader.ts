/**
 * The modules of one process. Compiled code is shared (compile.ts), instances are not: what a
 * module keeps belongs to this process and is gone with it. CommonJS runs when it is required;
 * modules are linked as a whole, then run in the order of their imports. Modules of the runtime
 * come from `builtin`, which gives the simulated ones.
 */

import { dirname, pathToFileURL } from '../../base/paths.ts';
import type { AddonLoader } from '../addons.ts';
import { codedError } from '../modules/coded-error.ts';
import type { CodeCounts } from '../source/counters.ts';
import { explainAddonFailure } from './addon-failure.ts';
import { CommonJs, type Require, type ScriptModule } from './commonjs.ts';
import {
  type Compiled,
  type CompiledModule,
  type CompiledScript,
  compile,
  compileText,
  type Wrapped,
} from './compile.ts';
import type { GlobalScope } from './global-scope.ts';
import {
  checkImportedNames,
  type Dependency,
  evaluate,
  type LinkedModule,
  showNames,
} from './linked-module.ts';
import { type Namespace, newNamespace, required, show, showExports } from './namespace.ts';
import { realPath } from './package-files.ts';
import { packageAround, type Resolved, resolve } from './resolve.ts';

export interface LoaderOptions {
  readonly scope: GlobalScope;
  readonly addons: AddonLoader;
  readonly cwd: () => string;
  /** A module of the runtime; throws where there is none. */
  readonly builtin: (name: string) => unknown;
  /** What a module gets in place of what a specifier leads to; undefined: nothing else. */
  readonly given: (specifier: string, from: string) => unknown;
  /** Whether user files are instrumented for a probe. */
  readonly isProbed?: boolean;
  /** Called when a CommonJS file has run. */
  readonly loaded?: (path: string, exports: unknown) => void;
  /** If set, user files count their statements and branches in it. */
  readonly counts?: CodeCounts | undefined;
  /** User code reports its comparisons to the global `__compared`. */
  readonly isCompared?: boolean;
  /** For packages that implement built-in modules: they ignore replaced timers and the like. */
  readonly isInternal?: boolean;
  /** Replaces Node's resolution, for the specifiers of Deno or Bun. */
  readonly resolve?: typeof resolve;
  /** More members of `import.meta`. */
  readonly meta?: ((path: string) => object) | undefined;
}

/** A module that is no ECMAScript module: its namespace is filled when it has run. */
interface Other {
  readonly namespace: Namespace;
  readonly fill: () => void;
}

const plain = (value: unknown): unknown => value;

export class ModuleLoader {
  readonly #options: LoaderOptions;
  readonly #modules = new Map<string, LinkedModule>();
  readonly #others = new Map<string, Other>();
  #main: string | undefined;
  readonly commonJs: CommonJs;
  /** Folders of packages of which a module was loaded: their files may be read. */
  readonly packages = new Set<string>();

  constructor(options: LoaderOptions) {
    this.#options = options;
    this.commonJs = new CommonJs({
      ...options,
      run: (module, filename, text) => this.#runScript(module, filename, text),
      loading: (filename) => this.#notePackage(filename),
      loaded: options.loaded ?? (() => {}),
    });
  }

  /** Runs a file as the process's entry. */
  async runMain(path: string): Promise<void> {
    const file = realPath(path);
    this.#main = file;
    if (this.#compile(file).format === 'module') await this.importModule(urlOf(file), file);
    else this.commonJs.Module._load(file, null, true);
  }

  /** Node's createRequire: `from` is a path or a file URL. */
  createRequire(from: string | URL): Require {
    return this.commonJs.createRequire(from);
  }

  /** `import` would be a name that tools take for the keyword. */
  async importModule(specifier: string, from: string): Promise<Namespace> {
    // A refusal names the caller's line only while the caller is on the stack.
    if (/^(data|blob|bun):/.test(specifier) && this.#options.given(specifier, from) === undefined)
      (this.#options.resolve ?? resolve)(specifier, from, 'import');
    // As in Node, the caller's code ends first, and a module's promises run before its ticks.
    await null;
    const added: string[] = [];
    const [dependency, namespace] = this.#linking(added, () => this.#find(specifier, from, added));
    const { addons } = this.#options;
    let running: unknown;
    addons.isImporting = !/^(\.|\/|file:)/.test(specifier);
    try {
      running = dependency.is === 'module' ? evaluate(dependency.module) : dependency.fill();
    } finally {
      addons.isImporting = false;
    }
    if (dependency.is === 'module') await running;
    return namespace;
  }

  /** Runs code that the process made from text, and returns its result. */
  runDynamic(script: CompiledScript, from: string): unknown {
    const load = async (specifier: unknown) => this.importModule(`${specifier}`, from);
    return this.#withGlobals(script, null).call(this.#options.scope.object, load);
  }

  #notePackage(path: string): void {
    this.packages.add(packageAround(path)?.directory ?? dirname(path));
  }

  #compile(path: string): Compiled {
    const { isProbed, counts, isCompared } = this.#options;
    const compiled = compile(path, isProbed, counts !== undefined, isCompared);
    for (const key of compiled.counters ?? []) counts![key] ??= 0;
    return compiled;
  }

  #runScript(module: ScriptModule, filename: string, text: string | null): void {
    const compiled = text === null ? this.#compile(filename) : compileText(filename, text);
    if (compiled.format !== 'commonjs') {
      module.exports = this.#requireModule(filename);
      return;
    }
    const load = async (specifier: unknown) => this.importModule(`${specifier}`, filename);
    const [exports, require] = [module.exports, this.commonJs.requireOf(module)];
    const run = this.#withGlobals(compiled, null);
    run.call(exports, exports, require, module, filename, dirname(filename), load);
  }

  #requireModule(path: string): unknown {
    const added: string[] = [];
    const module = this.#linking(added, () => this.#link(path, '', added));
    if (module.isAsync) {
      const message = `require() cannot be used on a module with top-level await: ${path}`;
      throw codedError('ERR_REQUIRE_ASYNC_MODULE', message);
    }
    void evaluate(module);
    return required(module.namespace);
  }

  #withGlobals<T>({ make, parameters, free }: Wrapped<T>, locals: Namespace | null): T {
    const { scope, isInternal = false } = this.#options;
    const values = parameters.map((name) =>
      isInternal ? scope.initial[name] : scope.valueOf(name),
    );
    const [update, body] = make(scope.scopeFor(free, locals))(...values);
    if (!isInternal) scope.watch(update);
    return body;
  }

  /** Links a graph as a whole: after an error, none of the `added` modules stays. */
  #linking<T>(added: string[], link: () => T): T {
    try {
      const linked = link();
      const modules = added.map((key) => this.#modules.get(key)!);
      for (const module of modules) showNames(module);
      for (const module of modules) checkImportedNames(module);
      return linked;
    } catch (error) {
      for (const key of added) this.#modules.delete(key);
      throw error;
    }
  }

  /** Makes a module's instance and those of all that it imports; nothing of them runs yet. */
  #link(path: string, suffix: string, added: string[]): LinkedModule {
    const known = this.#modules.get(path + suffix);
    if (known !== undefined) return known;
    const compiled = this.#compile(path) as CompiledModule;
    this.#notePackage(path);
    const module: LinkedModule = {
      ...{ path, compiled, namespace: newNamespace(), imports: [], dependencies: [], getters: {} },
      ...{ isAsync: compiled.isAsync, run: null, done: null, error: null },
      state: 'linked',
    };
    this.#modules.set(path + suffix, module);
    added.push(path + suffix);
    for (const specifier of compiled.imports) {
      const [dependency, namespace] = this.#find(specifier, path, added);
      module.dependencies.push(dependency);
      module.imports.push(namespace);
      if (dependency.is === 'module' && dependency.module.isAsync) module.isAsync = true;
    }
    this.#instantiate(module, suffix);
    return module;
  }

  #find(specifier: string, from: string, added: string[]): [Dependency, Namespace] {
    const given = this.#options.given(specifier, from);
    if (given !== undefined) return this.#other(`given ${specifier} ${from}`, () => given);
    const resolved = (this.#options.resolve ?? resolve)(specifier, from, 'import');
    if (resolved.is === 'builtin') {
      return this.#other(`builtin ${resolved.name}`, () => this.#options.builtin(resolved.name));
    }
    const { path, suffix = '' } = resolved;
    if (!path.endsWith('.node') && this.#compile(path).format === 'module') {
      const module = this.#link(path, suffix, added);
      return [{ is: 'module', module }, module.namespace];
    }
    const load = (): unknown => this.commonJs.Module._load(path, undefined, false);
    return this.#other(`file ${path}`, load, path);
  }

  #other(key: string, load: () => unknown, path = ''): [Dependency, Namespace] {
    let other = this.#others.get(key);
    if (other === undefined) {
      const namespace = newNamespace();
      let isFilled = false;
      const fill = (): void => {
        if (isFilled) return;
        // A `.ts` file written with `export` is a module to its importers, whatever it compiles to.
        showExports(namespace, load(), /\.tsx?$/.test(path));
        isFilled = true;
      };
      other = { namespace, fill };
      this.#others.set(key, other);
    }
    return [{ is: 'other', fill: other.fill }, other.namespace];
  }

  /** Runs the first half of the body, which hands over the getters of its exports. */
  #instantiate(module: LinkedModule, suffix: string): void {
    const { compiled, path } = module;
    const locals = Object.create(null) as Namespace;
    const define = (getters: LinkedModule['getters'], imports: LinkedModule['getters'] = {}) => {
      module.getters = getters;
      for (const [name, get] of Object.entries(imports)) show(locals, name, get);
    };
    const load = async (specifier: unknown) => this.importModule(`${specifier}`, path);
    const body = this.#withGlobals(compiled, locals);
    let begin = (): void => {};
    const gate = compiled.isAsync
      ? new Promise<void>((resolve) => {
          begin = resolve;
        })
      : undefined;
    const meta = metaOf(path, suffix, path + suffix === this.#main, this.#options);
    const running = body(define, module.imports, load, meta, plain, gate);
    if (running instanceof Promise) {
      // A failure is told by who waits for the module; until then it is nobody's.
      running.catch(() => {});
      module.run = () => {
        begin();
        return running;
      };
    } else {
      (running as Iterator<void>).next();
      module.run = () => {
        try {
          return void (running as Iterator<void>).next();
        } catch (error) {
          explainAddonFailure(error, path);
          const placeholder = this.#options.addons.inPlaceOf(path, error);
          if (placeholder === null) throw error;
          for (const name of Object.keys(module.getters))
            show(module.namespace, name, () => placeholder);
          return undefined;
        }
      };
    }
  }
}

const urlOf = (path: string): string => pathToFileURL(path).href;

function metaOf(path: string, suffix: string, main: boolean, options: LoaderOptions): object {
  const toUrl = (found: Resolved): string =>
    found.is === 'file' ? urlOf(found.path) + (found.suffix ?? '') : `node:${found.name}`;
  const url = urlOf(path) + suffix;
  return Object.assign(Object.create(null), options.meta?.(path), {
    dirname: dirname(path),
    filename: path,
    main,
    // A path need not exist.
    resolve: (specifier: string) =>
      /^\.{0,2}\//.test(specifier)
        ? new URL(specifier, url).href
        : toUrl((options.resolve ?? resolve)(specifier, path, 'import')),
    url,
  });
}

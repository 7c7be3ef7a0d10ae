/**
 * CommonJS of one process, as the class `Module`. `require` goes through `Module.prototype.require`,
 * `_load`, `_resolveFilename`, `_extensions` and `_compile`, which instrumentation replaces.
 */
import {
  dirname,
  extname,
  fileURLToPath,
  isAbsolute,
  join,
  resolve as resolvePath,
} from '../../base/paths.ts';
import type { AddonLoader } from '../addons.ts';
import { checkType, invalidValue } from '../modules/arguments.ts';
import { isUserFile } from '../source/sites.ts';
import { addonOutput, explainAddonFailure } from './addon-failure.ts';
import { isBuiltin } from './builtin-names.ts';
import { readText } from './package-files.ts';
import { resolve } from './resolve.ts';

export interface ScriptModule {
  exports: unknown;
  id: string;
  path: string;
  filename: string | null;
  loaded: boolean;
  children: ScriptModule[];
  paths: string[];
  parent: ScriptModule | null | undefined;
  require(specifier: string): unknown;
  load(filename: string): void;
  _compile(text: string, filename: string): void;
}

export interface Require {
  (specifier: string): unknown;
  resolve(specifier: string, options?: ResolveOptions): string;
  readonly cache: Record<string, ScriptModule>;
}

interface ResolveOptions {
  readonly paths?: readonly string[];
}

/** What CommonJS needs of the loader. */
export interface ScriptHost {
  cwd(): string;
  readonly addons: AddonLoader;
  readonly resolve?: typeof resolve;
  given(specifier: string, from: string): unknown;
  builtin(name: string): unknown;
  /** Runs JavaScript as the module. `text` is null for the file's own text. */
  run(module: ScriptModule, filename: string, text: string | null): void;
  /** Called before a file loads, and with its exports after it has. */
  loading(filename: string): void;
  loaded(filename: string, exports: unknown): void;
}

type Parent = ScriptModule | null | undefined;
type Extension = (module: ScriptModule, filename: string) => void;
const relative = /^\.{1,2}(\/|$)/;

export class CommonJs {
  readonly #host: ScriptHost;
  main: ScriptModule | undefined;
  readonly Module;

  constructor(host: ScriptHost) {
    this.#host = host;
    function Module(this: ScriptModule, id = '', parent?: Parent): void {
      Object.assign(this, { id, path: dirname(id), exports: {}, filename: null, loaded: false });
      Object.assign(this, { children: [], paths: [] });
      Object.defineProperty(this, 'parent', { value: parent, writable: true, configurable: true });
      parent?.children?.push(this);
    }
    this.Module = Object.assign(
      Module as unknown as new (
        id: string,
        by?: Parent,
      ) => ScriptModule,
      {
        _cache: Object.create(null) as Record<string, ScriptModule>,
        _pathCache: Object.create(null) as object,
        _extensions: this.#extensions(),
        _nodeModulePaths: packageFolders,
        _load: (request: string, parent?: Parent, isMain = false) =>
          this.#load(request, parent, isMain),
        _resolveFilename: (request: string, parent?: Parent, _isMain = false, options?: object) =>
          this.#resolve(request, parent, options),
        createRequire: (from: string | URL) => this.createRequire(from),
        globalPaths: [] as string[],
      },
    );
    Object.assign(Module.prototype, this.#methods());
  }

  /** `from` is an absolute path or a file URL. */
  createRequire(from: string | URL): Require {
    const text = from instanceof URL || typeof from === 'string' ? String(from) : '';
    const path = text.startsWith('file:') ? fileURLToPath(text) : text;
    if (!isAbsolute(path)) {
      const reason = 'must be a file URL object, file URL string, or absolute path string';
      throw invalidValue('filename', from, reason);
    }
    const filename = path.endsWith('/') ? `${path}noop.js` : path;
    const paths = packageFolders(dirname(filename));
    return this.requireOf(Object.assign(new this.Module(filename), { filename, paths }));
  }

  requireOf(module: ScriptModule): Require {
    const { Module } = this;
    const require = (specifier: string): unknown => module.require(specifier);
    const resolve = (request: string, options?: ResolveOptions): string => {
      checkType('request', request, 'string');
      return Module._resolveFilename(request, module, false, options);
    };
    const paths = (request: string): string[] | null => {
      checkType('request', request, 'string');
      if (isBuiltin(request)) return null;
      return relative.test(request) ? [module.path] : [...module.paths];
    };
    return Object.assign(require, {
      resolve: Object.assign(resolve, { paths }),
      main: this.main,
      extensions: Module._extensions,
      cache: Module._cache,
    });
  }

  #methods(): Partial<ScriptModule> & ThisType<ScriptModule> {
    const [host, Module] = [this.#host, this.Module];
    return {
      require(id) {
        checkType('id', id, 'string');
        if (id === '') throw invalidValue('id', id, 'must be a non-empty string');
        return Module._load(id, this, false);
      },
      load(filename) {
        this.filename = filename;
        this.paths = packageFolders(dirname(filename));
        host.loading(filename);
        (Module._extensions[extname(filename)] ?? Module._extensions['.js']!)(this, filename);
        host.loaded(filename, this.exports);
        this.loaded = true;
      },
      _compile(text, filename) {
        host.run(this, filename, text);
      },
    };
  }

  #extensions(): Record<string, Extension> {
    const script: Extension = (module, filename) => {
      // Hooks that transform sources replace `_compile` on the instance.
      if (Object.hasOwn(module, '_compile')) module._compile(readText(filename), filename);
      else this.#host.run(module, filename, null);
    };
    const json: Extension = (module, filename) => {
      try {
        module.exports = JSON.parse(readText(filename));
      } catch (error) {
        (error as Error).message = `${filename}: ${(error as Error).message}`;
        throw error;
      }
    };
    const addon: Extension = (module, filename) => {
      module.exports = this.#host.addons.load(filename);
    };
    return Object.assign(Object.create(null), { '.js': script, '.json': json, '.node': addon });
  }

  #fileOf(parent: Parent): string {
    return parent?.filename ?? join(this.#host.cwd(), 'noop.js');
  }

  #resolve(request: string, parent: Parent, { paths }: ResolveOptions = {}): string {
    if (isBuiltin(request)) return request;
    if (paths !== undefined && !Array.isArray(paths)) throw invalidValue('options.paths', paths);
    const inFolder = (path: string): string =>
      join(isAbsolute(path) ? '' : this.#host.cwd(), path, 'noop.js');
    let failure: unknown;
    for (const from of paths?.map(inFolder) ?? [this.#fileOf(parent)]) {
      try {
        const found = (this.#host.resolve ?? resolve)(request, from, 'require');
        return found.is === 'file' ? found.path : `node:${found.name}`;
      } catch (error) {
        failure ??= error;
      }
    }
    const missing = new Error(`Cannot find module '${request}'`);
    throw failure ?? Object.assign(missing, { code: 'MODULE_NOT_FOUND' });
  }

  /** An addon loads in the same way whether or not it has been built. */
  #fileToLoad(request: string, parent: Parent, isMain: boolean): string {
    try {
      return this.Module._resolveFilename(request, parent, isMain);
    } catch (error) {
      const from = this.#fileOf(parent);
      // In the user's code, `./config.node` is more likely a misspelled source file.
      const isAddon = addonOutput.test(request) || (request.endsWith('.node') && !isUserFile(from));
      if (!isAddon) throw error;
      return `${resolvePath(dirname(from), request).replace(/\.node$/, '')}.node`;
    }
  }

  #load(request: string, parent: Parent, isMain: boolean): unknown {
    const { Module } = this;
    const given = this.#host.given(request, this.#fileOf(parent));
    if (given !== undefined) return given;
    const filename = this.#fileToLoad(request, parent, isMain);
    const known = Module._cache[filename];
    if (known !== undefined) {
      if (parent?.children?.includes(known) === false) parent.children.push(known);
      return known.exports;
    }
    if (filename.startsWith('node:')) return this.#host.builtin(filename.slice(5));
    if (isBuiltin(filename)) return this.#host.builtin(filename);
    const module = new Module(filename, parent);
    if (isMain) this.main = Object.assign(module, { id: '.' });
    Module._cache[filename] = module;
    try {
      module.load(filename);
    } catch (error) {
      explainAddonFailure(error, filename);
      const exports = isMain ? null : this.#host.addons.inPlaceOf(filename, error);
      if (exports !== null) return Object.assign(module, { exports, loaded: true }).exports;
      delete Module._cache[filename];
      const index = parent?.children?.indexOf(module) ?? -1;
      if (index >= 0) parent?.children.splice(index, 1);
      throw error;
    }
    return module.exports;
  }
}

/** The `node_modules` folders in which a file of `directory` looks for packages. */
function packageFolders(directory: string): string[] {
  const own = directory.endsWith('/node_modules') ? [] : [join(directory, 'node_modules')];
  return dirname(directory) === directory ? own : [...own, ...packageFolders(dirname(directory))];
}

/**
 * Puts one foreign process together: its realm, its globals, its modules. The order matters:
 * modules see the globals, and some globals are made of modules, so those are made when they are
 * first used.
 */

import type { Host } from '../../host/host.ts';
import { AddonLoader, type Addons } from '../addons.ts';
import { isBuiltin } from '../loader/builtin-names.ts';
import { addDynamicCode } from '../loader/dynamic-code.ts';
import { GlobalScope } from '../loader/global-scope.ts';
import { type LoaderOptions, ModuleLoader } from '../loader/module-loader.ts';
import { realPath } from '../loader/package-files.ts';
import { type Replacements, withReplacements } from '../loader/replacements.ts';
import type { ModuleContext } from '../modules/context.ts';
import { withRefusals } from '../modules/refusals.ts';
import { runtimeModules } from '../modules/registry.ts';
import { globalTimers } from '../modules/timers.ts';
import { browserGlobals } from '../modules/web/browser-globals.ts';
import type { Web } from '../modules/web/web.ts';
import { keepCausesIn } from '../probe/libraries.ts';
import type { CodeObservers } from '../probe/probe.ts';
import { resolvers } from '../runtimes/detect.ts';
import type { Runtime, RuntimeParts } from '../runtimes/runtime.ts';
import { pinoModules } from '../stand-ins/pino.ts';
import { prismaModules } from '../stand-ins/prisma/client.ts';
import { Chance, simulatedMath } from './chance.ts';
import { simulatedConsole } from './console.ts';
import { simulatedDate } from './dates.ts';
import { parseEnv } from './env-files.ts';
import { globalsOfModules } from './global-names.ts';
import { defineLazily, makeGlobals } from './globals.ts';
import {
  type ForeignProcess,
  finalization,
  processMembers,
  sinceStartMs,
} from './process-object.ts';
import type { Project } from './project.ts';
import type { Output, Realm } from './realm.ts';
import { simulatedTemporal } from './temporal.ts';
import { simulatedIntl, zoneOf } from './time-zone.ts';
import { ProcessTimers } from './timers.ts';

export interface Assembly extends Pick<CodeObservers, 'onStart'> {
  readonly realm: Realm;
  readonly entry: string;
  readonly project: Project;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly nodeVersion: string | undefined;
  readonly runtime: Runtime;
  readonly addons: Addons;
  readonly modules: Replacements;
  /** Modules of the trial's own, by specifier. */
  readonly provide: Readonly<Record<string, (host: Host, realm: Realm) => unknown>>;
}

interface Assembled {
  readonly loader: ModuleLoader;
  readonly added: RuntimeParts;
}

/** Gives the loader of the process, ready to run its entry. */
export function assemble(assembly: Assembly): Assembled {
  const { realm, project } = assembly;
  const { host } = realm;
  const modules = new Map<string, unknown>();
  const timers = new ProcessTimers(realm);
  const chance = new Chance(host);
  const nowMs = sinceStartMs(realm);
  const process = processMembers(realm, {
    ...assembly,
    cwd: project.cwd,
  }) as unknown as ForeignProcess;
  const entry = realPath(assembly.entry);
  const added = assembly.runtime.start(() => context, entry);
  const builtin = (name: string): unknown => {
    let module = modules.get(name);
    if (module === undefined) {
      const make = runtimeModules[name];
      if (make === undefined) throw noBuiltin(name);
      module = withRefusals(name, make(context));
      modules.set(name, module);
    }
    return module;
  };
  const wallMs = (): number => realm.readClock().wallMs();
  const zone = (): string => zoneOf(process.env.TZ, realm);
  const globals = makeGlobals({
    realm,
    process,
    timers: globalTimers({ timers }),
    date: simulatedDate(wallMs, zone),
    math: simulatedMath(chance),
    nowMs,
    zone,
    webStreams: () => builtin('stream/web') as Web,
    console: simulatedConsole(realm, process, nowMs),
    lazy: {
      crypto: () => (builtin('crypto') as { webcrypto: unknown }).webcrypto,
      Intl: () => simulatedIntl(wallMs, zone),
      Temporal: () => simulatedTemporal(wallMs, zone),
      ...browserGlobals(process.version),
      ...moduleGlobals(builtin),
      ...fetchGlobals((specifier) => context.own(specifier)),
      ...added.globals,
    },
  });
  const scope = new GlobalScope(globals);
  realm.setConstructors(
    addDynamicCode(scope, (script, from) => loader.runDynamic(script, from ?? entry)),
  );
  const standIns = standInsOf(assembly, added, () => context);
  const shared = { scope, cwd: () => process.cwd(), builtin, ...standIns };
  const plain = resolvers[assembly.runtime.name];
  const loader: ModuleLoader = new ModuleLoader({
    ...shared,
    resolve: withReplacements(plain, assembly.modules, entry, realm.standIn.bind(realm)),
    meta: added.meta,
    counts: realm.counts,
    isProbed: realm.probe !== null,
    loaded: (path, exports) => realm.probe && keepCausesIn(realm.probe, path, exports),
    isCompared: assembly.onStart !== undefined,
  });
  // Ordeal's own packages are not among the modules that foreign code sees.
  const inner = new ModuleLoader({ ...shared, isInternal: true });
  // Named as JavaScript: from a `.ts` file, resolving would load the compiler and a tsconfig.
  const own = inner.createRequire(new URL('assemble.js', import.meta.url));
  const context: ModuleContext = {
    ...{ realm, host, chance, timers, process, project, globals, loader, own },
    module: builtin,
    uptime: { nowMs, timeOrigin: host.clock.wallMs() },
  };
  completeProcess(context);
  withRefusals('process', process);
  withRefusals('console', globals.console);
  assembly.onStart?.(scope.object, builtin);
  return { loader, added };
}

/** What the loader uses in place of files. */
function standInsOf(
  { realm, entry, provide, modules, addons: supplied }: Assembly,
  added: RuntimeParts,
  context: () => ModuleContext,
): Pick<LoaderOptions, 'given' | 'addons'> {
  const provided = new Map<string, unknown>();
  const addons = new AddonLoader(supplied, realm);
  const forPino = pinoModules(context, realPath(entry));
  const forPrisma = prismaModules(context);
  const given = (specifier: string, from: string): unknown => {
    if (from.includes(streamPackage)) return forStreams[specifier]?.(context());
    if (Object.hasOwn(modules, specifier)) return undefined;
    const make = provide[specifier] ?? added.modules?.[specifier];
    if (make === undefined)
      return (
        addons.finder(specifier, from) ?? forPino(specifier, from) ?? forPrisma(specifier, from)
      );
    if (!provided.has(specifier)) provided.set(specifier, make(realm.host, realm));
    return provided.get(specifier);
  };
  return { given, addons };
}

/** Node's own implementation of these and of `fetch` is the package undici. It runs in the process. */
const fetchClasses = ['Request', 'Response', 'Headers', 'FormData', 'WebSocket'] as const;
const eventClasses = ['MessageEvent', 'CloseEvent', 'ErrorEvent'] as const;

function moduleGlobals(builtin: (name: string) => unknown): Record<string, () => unknown> {
  return Object.fromEntries(
    Object.entries(globalsOfModules).flatMap(([module, names]) =>
      names.map((name) => [name, () => (builtin(module) as Record<string, unknown>)[name]]),
    ),
  );
}

function fetchGlobals(own: (specifier: string) => unknown): Record<string, () => unknown> {
  type Undici = Record<string, (...values: unknown[]) => unknown>;
  const undici = (): Undici => own('undici') as Undici;
  const classes = fetchClasses.map((name) => [name, () => undici()[name]]);
  const events = eventClasses.map((name) => [
    name,
    () => (own('undici/lib/web/websocket/events.js') as Undici)[name],
  ]);
  const fetch = (...values: unknown[]): unknown => undici().fetch?.(...values);
  return { ...Object.fromEntries([...classes, ...events]), fetch: () => fetch };
}

const streamPackage = '/node_modules/readable-stream/';

/** What the streams of the process take from elsewhere than Node's. */
const forStreams: Readonly<Record<string, (context: ModuleContext) => unknown>> = {
  'process/': ({ process }) => process,
  'string_decoder/': ({ module }) => module('string_decoder'),
  'abort-controller': ({ globals: { AbortController, AbortSignal } }) => ({
    AbortController,
    AbortSignal,
  }),
};

/** Makes the process an emitter, with streams where it is read and written. */
function completeProcess({ process, module, realm, loader }: ModuleContext): void {
  const Emitter = module('events') as { prototype: object } & ((this: unknown) => void);
  Object.setPrototypeOf(process, Emitter.prototype);
  Emitter.call(process);
  realm.probe?.watchListeners(process);
  realm.events = {
    has: (event) => process.listenerCount(event) > 0,
    emit: (event, ...values) => void process.emit(event, ...values),
    exitCode: () => process.exitCode,
  };
  const { binding } = process as unknown as { binding(): never };
  Object.assign(process, {
    // lodash looks for the functions of `util.types` here.
    binding: (name: string) =>
      name === 'util' ? (module('util') as { types: unknown }).types : binding(),
    getBuiltinModule: (id: string) =>
      isBuiltin(id) ? module(id.replace(/^node:/, '')) : undefined,
    finalization: finalization(process),
    openStdin: () => (process as unknown as NodeJS.Process).stdin.resume(),
    loadEnvFile(path = '.env'): void {
      const { readFileSync } = module('fs') as typeof import('node:fs');
      const values = Object.entries(parseEnv(readFileSync(path, 'utf8')));
      for (const [name, value] of values) process.env[name] ??= value;
    },
  });
  Object.defineProperty(process, 'mainModule', {
    get: () => loader.commonJs.main,
    set: (value) => Object.defineProperty(process, 'mainModule', { value, writable: true }),
    configurable: true,
  });
  for (const stream of ['stdout', 'stderr'] as const) {
    defineLazily(process, stream, () => outputStream(module, realm, stream));
  }
  defineLazily(process, 'stdin', () => {
    const { Readable } = module('stream') as typeof import('node:stream');
    return Object.assign(Readable.from([]), { fd: 0, isTTY: false });
  });
}

function outputStream(
  module: (name: string) => unknown,
  realm: Realm,
  stream: Output,
): NodeJS.WritableStream {
  const { Writable } = module('stream') as typeof import('node:stream');
  const writable = new Writable({
    decodeStrings: false,
    write(chunk: string | Uint8Array, _encoding, done) {
      realm.output(stream, typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString());
      done();
    },
  });
  return Object.assign(writable, { fd: stream === 'stdout' ? 1 : 2, isTTY: false, columns: 80 });
}

function noBuiltin(name: string): Error {
  const message = `No such built-in module: node:${name}`;
  return Object.assign(new Error(message), { code: 'ERR_UNKNOWN_BUILTIN_MODULE' });
}

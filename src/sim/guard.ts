/**
 * Keeps simulated code inside its world: while the guard is installed, a call to the ambient clock,
 * timers, chance, network, files, processes or threads throws an EscapeError that names the call
 * site. In an event of a world, whoever calls is simulated code, also from a library. Outside of
 * one a library (or a test runner) has a life of its own, and only the project's code and a
 * scenario's are held; the layers that face the outside (`cli`, `real`, `report`) are always free.
 *
 * Sockets, names and processes are sealed: the call is refused whoever makes it, and the run fails
 * even if the error is caught. That holds in each event, and at any time after `sealProcess`.
 *
 * What a runtime does not let be replaced stays open: see "Determinism" in
 * docs/limits.md. `--verify` finds what came through.
 */

import { isInstalled, portablePath } from '../base/paths.ts';
import { type AmbientApi, findAmbientApis, syncNamedImports } from './ambient.ts';
import { unbundled } from './bundled-site.ts';
import { inSimulation, latestPumped } from './pump.ts';

export class EscapeError extends Error {
  override readonly name = 'EscapeError';
  /** What was called, and `file:line:column` of the call. */
  readonly call: string;
  readonly site: string;

  constructor(call: string, site: string) {
    super(`simulated code escaped to the ambient world: ${call} at ${site}`);
    this.call = call;
    this.site = site;
  }
}

/**
 * `loading`: modules are being loaded, which may read files. A function refuses nothing, and is told
 * of each use of the clock, timers or chance in an event.
 */
export type GuardedPhase = 'trial' | 'loading' | ((call: string, site: string) => void);

type AnyFunction = (...args: unknown[]) => unknown;
type Target = Record<string, unknown>;
type Kind = Pick<AmbientApi, 'isFiles' | 'isSealed'>;

const clock: Kind = { isFiles: false, isSealed: false };

/** Without the extension, which differs between a source and what is built from it. */
const here = pathOf(import.meta.url).replace(/[jt]s$/, '');
const runtime = /^(node|bun|ext|deno|internal|native):|^\[native/;
/** The TypeScript compiler runs inside an event when a program loads its sources. */
const compiler = '/@ts-morph/common/dist/typescript.js:';
/** The step before a sealed call. It cannot be sealed: the runtime's own output is a socket. */
const beforeSeal = /node:.*(Socket|Server|Resolver|ClientRequest|ChildProcess)/;
/**
 * Wings whose task it is to touch the outside, and the files of others that do: the pump, and what
 * reads the code of packages.
 */
const readsPackages = '../node-runtime/loader/package-files.';
const facingOutside = [
  '../cli/',
  '../audit/',
  '../init/',
  '../sweep/',
  '../real/',
  '../processes/',
  '../report/',
  './pump.',
  readsPackages,
  '../node-runtime/loader/disk-cache.',
].map((path) => pathOf(new URL(path, import.meta.url).href));

/** The APIs of this runtime, found once: later ones might be guards. */
let apis: AmbientApi[] | null = null;
let undo: (() => void)[] = [];
const phases: GuardedPhase[] = [];

let isProcessSealed = false;
let hasSealedApis = false;
let unreported: EscapeError | null = null;

/**
 * For a process that does nothing but run trials: seals it between events and between trials too,
 * where code that has left the simulation would run. `false` lifts that for real processes.
 */
export function sealProcess(isSealed: boolean): void {
  isProcessSealed = isSealed;
  if (!isSealed || hasSealedApis) return;
  hasSealedApis = true;
  for (const api of ambientApis()) if (api.isSealed) close(api);
  syncNamedImports();
}

/** Throws the first call that a sealed process has refused since the last time. */
export function throwIfEscaped(): void {
  const error = unreported;
  unreported = null;
  if (error !== null) throw error;
}

/** Installs the determinism guard and returns a function that removes it. Guards nest. */
export function installGuard(phase: GuardedPhase = 'trial'): () => void {
  phases.push(phase);
  if (phases.length === 1) guardApis();
  let installed = true;
  return () => {
    if (!installed) return;
    installed = false;
    phases.splice(phases.lastIndexOf(phase), 1);
    if (phases.length === 0) restoreApis();
  };
}

function ambientApis(): AmbientApi[] {
  // Recognizing this file's frames may read its chunk, which a check cannot do without recursion.
  if (apis === null) nearestCaller(unmapped);
  apis ??= findAmbientApis();
  return apis;
}

function close(api: AmbientApi): () => void {
  const { target, key, name } = api;
  return replace(target, key, guarded(target[key] as AnyFunction, target, name, api));
}

function guardApis(): void {
  undo = ambientApis().map(close);
  undo.push(replace(globalThis as unknown as Target, 'Date', guardedDate(Date)));
  syncNamedImports();
}

function restoreApis(): void {
  for (const action of undo.reverse()) action();
  undo = [];
  syncNamedImports();
}

/** `new Date()`, `Date()` and `Date.now()` are forbidden; all else of Date is as it was. */
function guardedDate(original: DateConstructor): DateConstructor {
  const now = guarded(original.now as AnyFunction, original, 'Date.now', clock);
  return new Proxy(original, {
    construct(target, args, newTarget) {
      if (args.length === 0) check('new Date()', clock);
      return Reflect.construct(target, args, newTarget) as object;
    },
    apply(target) {
      check('Date()', clock);
      return target();
    },
    get: (target, key, receiver) => (key === 'now' ? now : Reflect.get(target, key, receiver)),
  });
}

/** The function or class with a check before it; its own functions, such as `hrtime.bigint`, too. */
function guarded(original: AnyFunction, self: unknown, name: string, kind: Kind): AnyFunction {
  const proxy: AnyFunction = new Proxy(original, {
    apply(target, thisArgument, args) {
      check(name, kind);
      return Reflect.apply(target, thisArgument ?? self, args) as unknown;
    },
    construct(target, args, newTarget) {
      check(`new ${name}()`, kind);
      return Reflect.construct(target, args, newTarget === proxy ? target : newTarget) as object;
    },
    get(target, key) {
      const value = Reflect.get(target, key) as unknown;
      const descriptor = Reflect.getOwnPropertyDescriptor(target, key);
      if (typeof value !== 'function' || descriptor?.configurable !== true) return value;
      if (key === 'prototype' || key === 'constructor') return value;
      return guarded(value as AnyFunction, target, `${name}.${String(key)}`, kind);
    },
  });
  return proxy;
}

/** A function that somebody kept from a guarded time checks nothing once the guard is gone. */
function check(call: string, { isFiles, isSealed }: Kind): void {
  const phase = phases.at(-1);
  if (typeof phase === 'function') {
    if (isFiles || isSealed || !inSimulation() || isFree(nearestCaller(unmapped))) return;
    const site = nearestCaller(Error.prepareStackTrace);
    if (!isFree(site)) phase(call, site!);
    return;
  }
  if (isSealed) checkSeal(call, phase);
  if (phase === undefined) return;
  if (isFiles && phase === 'loading' && !inSimulation()) return;
  if (isFree(nearestCaller(unmapped))) return;
  // A test runner that transforms a chunk moves its lines, so the mapped site has the last word.
  const site = nearestCaller(Error.prepareStackTrace);
  if (isFree(site)) return;
  const error = new EscapeError(call, site!);
  if (inSimulation() && beforeSeal.test(call)) latestPumped()?.fail(error);
  throw error;
}

function checkSeal(call: string, phase: GuardedPhase | undefined): void {
  const pumped = latestPumped();
  const isInEvent = phase !== undefined && inSimulation() && pumped?.isRealTime === false;
  if (!isInEvent && (!isProcessSealed || phase === 'loading')) return;
  const site = nearestCaller(Error.prepareStackTrace, runtime) ?? 'an unknown place';
  // Ordeal asks git for its version, and a scenario's TypeScript compiler is a process.
  if (!isInEvent && (facesOutside(site) || site.includes('/node_modules/esbuild/'))) return;
  const error = new EscapeError(call, site);
  if (isProcessSealed) unreported ??= error;
  pumped?.fail(error);
  throw error;
}

function isFree(site: string | null): boolean {
  if (site === null || runtime.test(site) || site.includes(compiler)) return true;
  if (!inSimulation() && isInstalled(site)) return true;
  return facesOutside(site);
}

const facesOutside = (site: string): boolean =>
  facingOutside.some((layer) => unbundled(site).startsWith(layer));

type StackFormat = typeof Error.prepareStackTrace;

/** Reading one file takes several checks, and applying source maps would be most of their cost. */
const unmapped: StackFormat = (_, frames) => frames.map((frame) => `at ${frame}`).join('\n');

/** Where the nearest caller outside this file and outside `skipped` is. */
function nearestCaller(format: StackFormat, skipped?: RegExp): string | null {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Object.assign(Error, { stackTraceLimit: skipped ? 40 : 12, prepareStackTrace: format });
  const stack = new Error('where').stack ?? '';
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  for (const line of stack.split('\n')) {
    const found = /(?:\(|at )(?:async )?([^()]*:\d+:\d+)\)?$/.exec(line.trim())?.[1];
    if (found === undefined) continue;
    const site = pathOf(found);
    if (!unbundled(site).includes(here) && !skipped?.test(site)) return site;
  }
  return null;
}

function pathOf(url: string): string {
  return portablePath(url.replace(/^file:\/\//, ''));
}

/** Sets a property in whatever way the runtime allows; returns how to set it back. */
function replace(target: Target, key: string, value: unknown): () => void {
  const before = Reflect.getOwnPropertyDescriptor(target, key);
  const descriptor = {
    value,
    configurable: true,
    writable: true,
    enumerable: before?.enumerable ?? false,
  };
  if (!Reflect.defineProperty(target, key, descriptor)) {
    const original = target[key];
    if (!Reflect.set(target, key, value)) return () => {};
    return () => void Reflect.set(target, key, original);
  }
  return () => {
    if (before === undefined) Reflect.deleteProperty(target, key);
    else Reflect.defineProperty(target, key, before);
  };
}

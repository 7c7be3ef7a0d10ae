/** What Deno and Bun add to the simulated Node. A service sees only its own runtime. */
import { dirname } from '../../base/paths.ts';
import { bun } from '../bun/bun.ts';
import { deno } from '../deno/deno.ts';
import type { Crash } from '../probe/probe.ts';
import { detectRuntime } from './detect.ts';
import { denoConfigsAbove, type RuntimeName, runtimeNames } from './markers.ts';
import type { Runtime } from './runtime.ts';

const node: Runtime = { name: 'node', start: () => ({ globals: {} }) };
const runtimes: Readonly<Record<RuntimeName, Runtime>> = { node, deno, bun };

export function runtimeOf(entry: string, name: RuntimeName = detectRuntime(entry)): Runtime {
  if (runtimeNames.includes(name)) return runtimes[name];
  throw new Error(`runtime: expected 'node', 'deno' or 'bun', got '${name}'`);
}

/** A Deno project starts where its deno.json is, unless a package.json is nearer to the entry. */
export function defaultDirectory({ name }: Runtime, entry: string, root: string): string {
  const [config] = name === 'deno' ? denoConfigsAbove(entry) : [];
  if (config === undefined) return root;
  return root === dirname(entry) || config.startsWith(`${root}/`) ? dirname(config) : root;
}

/** Advice for a process that crashed on a line that uses another runtime's global. */
export function adviceFor({ name }: Runtime, { site }: Crash): string | null {
  const global = /\b(Deno|Bun)\.\w/.exec(site?.text ?? '')?.[1];
  if (global === undefined || global.toLowerCase() === name) return null;
  return `${global} exists only with runtime: '${global.toLowerCase()}', and this machine has runtime: '${name}'`;
}

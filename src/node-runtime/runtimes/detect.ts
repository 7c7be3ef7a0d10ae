/** Chooses the runtime of a service whose scenario names none. Nothing of the service is run. */
import type { AnyNode } from 'acorn';
import { resolveForBun } from '../bun/resolve.ts';
import { resolveForDeno } from '../deno/resolve.ts';
import { formatByTrial } from '../loader/compile.ts';
import { readText, realPath } from '../loader/package-files.ts';
import { resolve } from '../loader/resolve.ts';
import { isUserFile } from '../source/sites.ts';
import { readSource } from '../source/source.ts';
import { childrenOf, parseTree } from '../source/syntax-tree.ts';
import { markedRuntime, type RuntimeName } from './markers.ts';

const specifiers = /\b(?:from|import|require)\s*\(?\s*['"]([^'"\n]+)['"]/g;
const signs = [
  { runtime: 'deno', global: 'Deno', imports: /^\s*(?:import|.*\bfrom)\s*['"](?:npm|jsr):/m },
  {
    runtime: 'bun',
    global: 'Bun',
    imports: /^\s*(?:import(?!\s+type).*|\}\s*from\s*)['"]bun['":]/m,
  },
] as const;

export const resolvers: Readonly<Record<RuntimeName, typeof resolve>> = {
  node: resolve,
  deno: resolveForDeno,
  bun: resolveForBun,
};

const detected = new Map<string, RuntimeName>();

/** What the user's own files use decides, and otherwise the project's configuration files. */
export function detectRuntime(entry: string): RuntimeName {
  const path = realPath(entry);
  let runtime = detected.get(path);
  if (runtime === undefined) {
    const files = userFiles(path);
    const used = signs.filter(
      ({ global, imports }) =>
        files.some((file) => imports.test(readText(file))) || needsGlobal(files, global),
    );
    runtime = used.length === 1 ? used[0]!.runtime : markedRuntime(path);
    detected.set(path, runtime);
  }
  return runtime;
}

/** Code that declares the name, or tests whether it exists, also runs without the global. */
function needsGlobal(files: readonly string[], name: string): boolean {
  const use = new RegExp(`\\b${name}\\.\\w`);
  const test = new RegExp(
    `typeof ${name}\\b(?!\\.)|['"]${name}['"] in |(const|let|var|class|import) ${name}\\b|globalThis\\.${name}\\b|versions\\??\\.${name.toLowerCase()}\\b`,
  );
  const users = files.filter((file) => use.test(readText(file)));
  if (users.length === 0 || files.some((file) => test.test(readText(file)))) return false;
  const isUse = (node: AnyNode): boolean =>
    (node.type === 'MemberExpression' &&
      node.object.type === 'Identifier' &&
      node.object.name === name) ||
    childrenOf(node).some(isUse);
  return users.some((file) => {
    try {
      const { source, format } = readSource(file);
      return isUse(
        parseTree(source.code, format === 'unsaid' ? formatByTrial(source.code) : format),
      );
    } catch {
      // The import check reports a syntax error with its line.
      return false;
    }
  });
}

/** The entry and the user files that it imports, found by text to keep start-up fast. */
function userFiles(entry: string): string[] {
  const files = new Set([entry]);
  for (const file of files) {
    for (const [, specifier = ''] of readText(file).matchAll(specifiers)) {
      if (!/^(\.|[@#~$]\w*\/)/.test(specifier)) continue;
      try {
        const found = resolveForDeno(specifier, file, 'require');
        const isCode = found.is === 'file' && /\.[cm]?[jt]sx?$/.test(found.path);
        if (isCode && isUserFile(found.path)) files.add(found.path);
      } catch {
        // The text was no import, or the import check reports it.
      }
    }
  }
  return [...files];
}

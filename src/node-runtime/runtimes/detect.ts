/**
 * Chooses the runtime of a service whose scenario names none. Nothing of the service is run. A Node
 * service may be installed or tested with Deno or Bun, so their files alone decide nothing.
 */

import type { AnyNode } from 'acorn';
import { projectCache } from '../../base/project-cache.ts';
import { resolveForBun } from '../bun/resolve.ts';
import { mapped, resolveForDeno } from '../deno/resolve.ts';
import { formatByTrial } from '../loader/compile.ts';
import { linksOf } from '../loader/links.ts';
import { readText, realPath } from '../loader/package-files.ts';
import { resolve } from '../loader/resolve.ts';
import { readSource } from '../source/source.ts';
import { childrenOf, parseTree } from '../source/syntax-tree.ts';
import { markedRuntimes, type RuntimeName } from './markers.ts';
import { allImports, codeOf, staticImports, userFiles } from './user-files.ts';

export const resolvers: Readonly<Record<RuntimeName, typeof resolve>> = {
  node: resolve,
  deno: resolveForDeno,
  bun: resolveForBun,
};

const detected = projectCache<RuntimeName>();

export function detectRuntime(entry: string): RuntimeName {
  const path = realPath(entry);
  if (!detected.has(path)) detected.set(path, neededRuntime(path));
  return detected.get(path)!;
}

function neededRuntime(entry: string): RuntimeName {
  const files = userFiles(entry);
  const loaded = userFiles(entry, staticImports);
  const needsDeno = loaded.some((file) => hasImport(file, isForDeno)) || needsGlobal(files, 'Deno');
  const needsBun = loaded.some((file) => hasImport(file, isForBun)) || needsGlobal(files, 'Bun');
  if (needsDeno !== needsBun) return needsDeno ? 'deno' : 'bun';
  const marked = markedRuntimes(entry).filter((name) => name !== 'node');
  return marked.length === 1 && startsAsOnDenoOrBun(entry, files) ? marked[0]! : 'node';
}

const isForBun = (specifier: string): boolean => /^bun(:|$)/.test(specifier);

function isForDeno(specifier: string, from: string): boolean {
  if (/^(npm|jsr|https?):/.test(specifier)) return true;
  // The trial provides these modules, whatever an import map says.
  if (/^ordeal\/(process|streams)$/.test(specifier) || mapped(specifier, from) === specifier)
    return false;
  try {
    resolve(specifier, from, 'import');
    return false;
  } catch {
    return true;
  }
}

/** The syntax confirms what the text suggests, which may be a string or an import of types. */
function hasImport(file: string, matches: (specifier: string, from: string) => boolean): boolean {
  try {
    return (
      allImports(file).some((specifier) => matches(specifier, file)) &&
      linksOf(file).imports.some(({ specifier }) => matches(specifier, file))
    );
  } catch {
    // The import check reports a syntax error with its line.
    return false;
  }
}

/** Whether the entry is written as a service of Deno or Bun is, in a project with their files. */
function startsAsOnDenoOrBun(entry: string, files: readonly string[]): boolean {
  const imports = files.flatMap(allImports);
  if (imports.includes('elysia')) return !imports.some((name) => /^@elysia\w*\/node$/.test(name));
  const code = codeOf(entry);
  if (/\bif\s*\(import\.meta\.main\)/.test(code)) return true;
  const exportsHandler =
    /^export default\s*\{[\s\S]*?\b(?:fetch|routes)\b/m.test(code) ||
    (/^export default\b/m.test(code) && imports.includes('hono'));
  return exportsHandler && !files.some((file) => /\b(?:listen|serve)\(/.test(codeOf(file)));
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
      return isUse(parseTree(source.code, format === 'unsaid' ? formatByTrial(source) : format));
    } catch {
      // The import check reports a syntax error with its line.
      return false;
    }
  });
}

/**
 * Turns one TypeScript file into JavaScript, as `tsc` does with `isolatedModules`. Types are not
 * checked. The target is always ES2022, so `async` functions are the engine's own.
 */

import type { ts } from '@ts-morph/common';
import { join } from '../../base/paths.ts';
import { projectCache } from '../../base/project-cache.ts';
import { mapped } from '../deno/resolve.ts';
import { readText } from '../loader/package-files.ts';
import { formatOf, packageAround } from '../loader/resolve.ts';
import { markedRuntimes } from '../runtimes/markers.ts';
import { staticImports, userFiles } from '../runtimes/user-files.ts';
import { syntaxErrorAt } from '../source/syntax-error.ts';
import { compiler, messageOf } from './compiler.ts';
import { optionsFor, usesTypeScript5 } from './tsconfig.ts';

export interface Transpiled {
  readonly code: string;
  readonly format: 'commonjs' | 'module';
  /** Source map, as JSON. */
  readonly map: string | null;
}

/** The options that change what the emitted code does. */
const honored = [
  ...['experimentalDecorators', 'emitDecoratorMetadata', 'strict', 'strictNullChecks'],
  ...['jsxFactory', 'jsxFragmentFactory', 'jsxImportSource', 'reactNamespace'],
];

export function transpile(path: string): Transpiled {
  if (/\.d\.[cm]?ts$/.test(path)) return { code: '', format: 'commonjs', map: null };
  const source = readText(path);
  const configured = optionsFor(path);
  const format = formatFor(path, source, configured);
  const { outputText, sourceMapText, diagnostics } = compiler().transpileModule(source, {
    // The compiler takes the format from the extension, and then supports `import x = require()`.
    fileName: format === 'module' ? path.replace(/\.ts$/, '.mts') : path,
    reportDiagnostics: true,
    compilerOptions: emitOptions(path, format, configured),
  });
  for (const diagnostic of diagnostics ?? []) {
    if (diagnostic.file === undefined) continue;
    const { line, character } = diagnostic.file.getLineAndCharacterOfPosition(
      diagnostic.start ?? 0,
    );
    throw syntaxErrorAt(messageOf(diagnostic), path, line + 1, character + 1);
  }
  const code = outputText.replace(/\/\/# sourceMappingURL=[^\n]*\s*$/, '');
  return { code, format, map: sourceMapText ?? null };
}

function emitOptions(
  path: string,
  format: Transpiled['format'],
  configured: ts.CompilerOptions | null,
): ts.CompilerOptions {
  const { JsxEmit, ModuleKind, ScriptTarget } = compiler();
  const given = configured ?? {};
  const hasOldDefaults = configured !== null && usesTypeScript5(path);
  const isNodeNext = (given.module ?? 0) >= ModuleKind.Node16;
  const target =
    given.target ?? (hasOldDefaults && !isNodeNext ? ScriptTarget.ES2015 : ScriptTarget.ES2022);
  const esm = path.endsWith('.tsx') ? ModuleKind.ESNext : ModuleKind.NodeNext;
  const isAutomatic = given.jsx === JsxEmit.ReactJSX || given.jsx === JsxEmit.ReactJSXDev;
  return {
    ...Object.fromEntries(Object.entries(given).filter(([name]) => honored.includes(name))),
    target: ScriptTarget.ES2022,
    module: format === 'module' ? esm : ModuleKind.CommonJS,
    // The development transform would put absolute paths into the elements.
    jsx: isAutomatic ? JsxEmit.ReactJSX : JsxEmit.React,
    useDefineForClassFields: given.useDefineForClassFields ?? target >= ScriptTarget.ES2022,
    esModuleInterop:
      given.esModuleInterop ?? !(hasOldDefaults && given.module === ModuleKind.CommonJS),
    verbatimModuleSyntax: format === 'module' && given.verbatimModuleSyntax === true,
    newLine: compiler().NewLineKind.LineFeed,
    sourceMap: true,
  };
}

/** Where neither the extension nor package.json asks for a module, the file and tsconfig decide. */
function formatFor(path: string, source: string, configured: ts.CompilerOptions | null) {
  if (path.endsWith('.cts')) return 'commonjs';
  if (path.endsWith('.mts') || formatOf(path) === 'module') return 'module';
  if (needsModule(path, source)) return 'module';
  const { ES2015, ESNext, Preserve } = compiler().ModuleKind;
  const { module = 0 } = configured ?? {};
  const emitsModules =
    (module >= ES2015 && module <= ESNext) ||
    module === Preserve ||
    isModuleForNode(path, source, configured) ||
    importsAsModule(path);
  const usesCommonJs = /\brequire[(.]|\b__(?:dir|file)name\b|\bmodule\.exports\b|\bexport\s*=/;
  return emitsModules && !usesCommonJs.test(source) ? 'module' : 'commonjs';
}

/** A script such as `node --env-file=.env src/main.ts`, which names no loader. */
const startsWithNode = /["&;] *(\w+=\S+ )*node( --(?!import|require|loader)[^\s"]+)* [^\s"]+\.ts\b/;

/**
 * Whether the project says that Node itself strips its types. Node takes a file with `import` or
 * `export` for a module, where tsx and tsc would make CommonJS of it.
 */
function isModuleForNode(
  path: string,
  source: string,
  configured: ts.CompilerOptions | null,
): boolean {
  if (!path.endsWith('.ts') || formatOf(path) !== 'unsaid') return false;
  if (!/^(import|export)\b/m.test(source) || (configured !== null && !configured.noEmit))
    return false;
  if (configured?.erasableSyntaxOnly) return true;
  const { directory } = packageAround(path) ?? {};
  return directory !== undefined && startsWithNode.test(readText(join(directory, 'package.json')));
}

const awaiting = projectCache<boolean>();

/** A project without a build needs no `"type": "module"`, so a file's imports can decide. */
function importsAsModule(path: string): boolean {
  const namesSources = staticImports(path).some((one) => one.endsWith('.ts'));
  if (!namesSources && markedRuntimes(path).every((name) => name === 'node')) return false;
  if (staticImports(path).some((one) => /^(npm|jsr):/.test(mapped(one, path)))) return true;
  return userFiles(path, staticImports).some((file) => {
    if (!awaiting.has(file)) awaiting.set(file, needsModule(file, readText(file), false));
    return awaiting.get(file);
  });
}

/** Whether the file uses `import.meta` or top-level `await`. */
function needsModule(path: string, source: string, countsMeta = true): boolean {
  if (!/\bimport\.meta\b|\bawait\b/.test(source)) return false;
  const ts = compiler();
  const visit = (node: ts.Node, isTop: boolean): boolean => {
    if (ts.isMetaProperty(node) && node.keywordToken === ts.SyntaxKind.ImportKeyword)
      return countsMeta;
    const awaits =
      ts.isAwaitExpression(node) ||
      (ts.isForOfStatement(node) && node.awaitModifier) ||
      (ts.isVariableDeclarationList(node) &&
        (node.flags & ts.NodeFlags.AwaitUsing) === ts.NodeFlags.AwaitUsing);
    if (awaits && isTop) return true;
    const staysTop = isTop && !ts.isFunctionLike(node);
    return ts.forEachChild(node, (child) => visit(child, staysTop)) === true;
  };
  // `export {}` makes the parser read `await (x)` as an await and not as a call.
  return visit(ts.createSourceFile(path, `${source}\nexport {};`, ts.ScriptTarget.Latest), true);
}

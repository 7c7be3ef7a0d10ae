/** What a file is certain to import and export, read from its syntax. */

import type { AnyNode, Program } from 'acorn';
import { isUserFile } from '../source/sites.ts';
import { readSource } from '../source/source.ts';
import { childrenOf, isFunctionNode, parseTree } from '../source/syntax-tree.ts';
import { formatByTrial, located } from './compile.ts';
import { moduleBody } from './module-syntax.ts';
import type { Way } from './resolve.ts';
import { cachedTransform } from './transform-cache.ts';

export interface Import {
  readonly specifier: string;
  readonly way: Way;
  /** In the file's JavaScript, starting at 1. */
  readonly line: number;
  readonly column: number;
  /** The exports that it names. */
  readonly names: readonly string[];
  /** Those of them that are called or extended somewhere, and so cannot be types. */
  readonly usedNames: readonly string[];
}

export interface Links {
  readonly imports: readonly Import[];
  /** Null for CommonJS, whose exports are only known after it has run. */
  readonly exports: { readonly names: readonly string[]; readonly stars: readonly string[] } | null;
}

/** Throws a located SyntaxError for a file that does not parse. */
export function linksOf(path: string): Links {
  const { source, format: declared } = readSource(path);
  const format = declared === 'unsaid' ? formatByTrial(source) : declared;
  if (format !== 'module' && !isUserFile(path)) return { imports: [], exports: null };
  try {
    return cachedTransform('links', source, (): Links => {
      const program = parseTree(source.code, format);
      if (format !== 'module') return { imports: topLevelRequires(program), exports: null };
      const { exportNames, stars } = moduleBody(source.code);
      return { imports: staticImports(program), exports: { names: exportNames, stars } };
    });
  } catch (error) {
    throw error instanceof SyntaxError ? located(error, source, format) : error;
  }
}

const placeOf = ({ loc }: AnyNode) => ({
  line: loc?.start.line ?? 1,
  column: (loc?.start.column ?? 0) + 1,
});

const nameOf = (node: AnyNode): string =>
  node.type === 'Identifier' ? node.name : String((node as { value?: unknown }).value);

function staticImports(program: Program): Import[] {
  const used = new Set(calledNames(program));
  return program.body.flatMap((node): Import[] => {
    if (!('source' in node) || !node.source) return [];
    const bindings = ('specifiers' in node ? node.specifiers : []).flatMap((binding) => {
      if (binding.type === 'ImportNamespaceSpecifier') return [];
      if (binding.type === 'ExportSpecifier') return { name: nameOf(binding.local), isUsed: false };
      const name = binding.type === 'ImportSpecifier' ? nameOf(binding.imported) : 'default';
      return { name, isUsed: used.has(binding.local.name) };
    });
    const names = bindings.map(({ name }) => name);
    const usedNames = bindings.filter(({ isUsed }) => isUsed).map(({ name }) => name);
    const specifier = String(node.source.value);
    return [{ specifier, way: 'import', ...placeOf(node.source), names, usedNames }];
  });
}

function calledNames(node: AnyNode): string[] {
  const target = 'callee' in node ? node.callee : 'superClass' in node ? node.superClass : null;
  const own = target?.type === 'Identifier' ? [target.name] : [];
  return [...own, ...childrenOf(node).flatMap(calledNames)];
}

/** Nodes whose children run only under a condition, later, or with their errors caught. */
const optional = /^(If|Switch|Try|For|While|DoWhile|Conditional|Logical|Chain|Class|AssignmentP)/;

function topLevelRequires(program: Program): Import[] {
  const found: Import[] = [];
  const visit = (node: AnyNode): void => {
    if (isFunctionNode(node) || optional.test(node.type)) return;
    if (node.type === 'AssignmentExpression' && node.operator !== '=') return;
    if (node.type === 'CallExpression' && nameOf(node.callee) === 'require') {
      const [first] = node.arguments;
      if (first?.type === 'Literal' && typeof first.value === 'string') {
        const none = { names: [], usedNames: [] };
        found.push({ specifier: first.value, way: 'require', ...placeOf(first), ...none });
      }
    }
    for (const child of childrenOf(node)) visit(child);
  };
  for (const statement of program.body) {
    visit(statement);
    if (mayReturn(statement)) break;
  }
  return found;
}

const mayReturn = (node: AnyNode): boolean =>
  node.type === 'ReturnStatement' || (!isFunctionNode(node) && childrenOf(node).some(mayReturn));

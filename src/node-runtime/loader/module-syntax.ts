/**
 * Turns an ECMAScript module into the body of a generator function, so that it can be run once per
 * process with its own globals. Before its first `yield` the body hands its exports over as getters
 * (functions are hoisted by then, so modules that import each other see them); behind it the
 * module's own code runs. An import is read through the namespace of its module each time, which
 * keeps bindings live. A module that awaits at its top level becomes an async function.
 */
import { createRequire } from 'node:module';
import {
  type AnyNode,
  type CallExpression,
  type MemberExpression,
  type ModuleDeclaration,
  type Node,
  type Program,
  parse,
  type Statement,
} from 'acorn';
import type { analyze as Analyze, Reference, Scope, Variable } from 'eslint-scope';
import MagicString from 'magic-string';

export interface ModuleBody {
  readonly edits: MagicString;
  /** Static imports in the order in which they are evaluated. */
  readonly imports: readonly string[];
  /** The imports all of whose names are exported anew. */
  readonly stars: readonly string[];
  readonly exportNames: readonly string[];
  /** The names that it takes from other modules, each with its index in `imports`. */
  readonly importedNames: readonly (readonly [number, string])[];
  readonly isAsync: boolean;
}

/** Loaded on first use, because scenarios without services import this file too. */
export const loadAnalyzer = (): typeof Analyze =>
  (createRequire(import.meta.url)('eslint-scope') as { analyze: typeof Analyze }).analyze;
const analyze: typeof Analyze = (...values) => loadAnalyzer()(...values);

const options = { ecmaVersion: 'latest', ranges: true } as const;
/** Without `ignoreEval`, no name is resolved in a scope that has a direct `eval`. */
const scopeOptions = { ecmaVersion: 2024, ignoreEval: true } as const;
const own = { name: '__ordeal_', first: '__ordeal_default' };

export function parseModule(source: string): Program {
  return parse(source, { ...options, sourceType: 'module', allowHashBang: true });
}

/** `countsLoops`: loops that never await are watched too. */
export function moduleBody(source: string, countsLoops = false): ModuleBody {
  const program = parseModule(source);
  const text = new MagicString(source);
  if (source.startsWith('#!')) text.overwrite(0, 2, '//');
  const walk = new Walk(program);
  const imports = [...new Set(program.body.flatMap((node) => sourceOf(node) ?? []))];
  const scope = analyze(program as never, { ...scopeOptions, sourceType: 'module' });
  const moduleScope = scope.scopes.find(({ type }) => type === 'module') as Scope;
  const bindings = importBindings(program, imports);
  for (const variable of moduleScope.variables) {
    const access = bindings.get(variable.name);
    if (access !== undefined) rewriteReferences(text, variable, access, walk);
  }
  const exported = new Map<string, string>();
  const stars: string[] = [];
  for (const node of program.body) rewriteStatement(text, node, { imports, exported, stars });
  rewriteCalls(text, walk, countsLoops);
  for (const [name, value] of exported) exported.set(name, bindings.get(value) ?? value);
  const isAsync = walk.awaitsAtTop;
  const head = [
    ...imports.map((_, index) => `const ${own.name}${index} = __imports[${index}];`),
    `__export(${getters(exported)}${walk.evals.length > 0 ? `, ${getters(bindings)}` : ''});`,
    isAsync ? 'await __begin;' : 'yield;',
  ];
  text.prepend(`'use strict'; ${head.join(' ')} `);
  const exportNames = [...exported.keys()];
  const importedNames = namesImportedBy(program, imports);
  return { edits: text, imports, stars, exportNames, importedNames, isAsync };
}

function namesImportedBy(program: Program, imports: readonly string[]): [number, string][] {
  return program.body.flatMap((node) => {
    const index = imports.indexOf(sourceOf(node) as string);
    if (index < 0 || !('specifiers' in node)) return [];
    return node.specifiers.flatMap((specifier): [number, string][] => {
      if (specifier.type === 'ImportNamespaceSpecifier') return [];
      if (specifier.type === 'ImportDefaultSpecifier') return [[index, 'default']];
      const name = specifier.type === 'ImportSpecifier' ? specifier.imported : specifier.local;
      return [[index, nameOf(name as Name)]];
    });
  });
}

/** A script with what it asks of the engine led to the process; null where it asks nothing. */
export function rewrittenScript(source: string, countsLoops: boolean): MagicString | null {
  if (!mayNeedRewriting(source, countsLoops)) return null;
  const text = new MagicString(source);
  const walk = new Walk(parseScript(source));
  rewriteCalls(text, walk, countsLoops);
  for (const { start, end } of strictFile.test(source) ? [] : walk.sloppyThis) {
    thisAsGlobal.lastIndex = start;
    if (thisAsGlobal.test(source))
      text.overwrite(start, end, '__this(this)', { contentOnly: true });
  }
  return text;
}

export const rewrittenEval = (text: string): string =>
  rewrittenScript(text, false)?.toString() ?? text;

/** It also accepts what only the text of a direct `eval` may have, such as `super.name`. */
const parseScript = (source: string): Program =>
  parse(source, {
    ...options,
    sourceType: 'commonjs',
    allowHashBang: true,
    allowSuperOutsideMethod: true,
    checkPrivateFields: false,
  });

const strictFile = /^(?:\s|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*(['"])use strict\1/;
/**
 * In a plain call of a sloppy function, `this` is the real global object. Ordinary members such as
 * `this.name` stay as they are, because the engine quotes them in its error messages.
 */
const realMembers = 'process|global|globalThis|self|window|valueOf|Function|eval|Deno|Bun';
const anyThisAsGlobal = new RegExp(`\\bthis\\b(?! \\w|\\s*\\.(?!(?:${realMembers})\\b))`);
const thisAsGlobal = new RegExp(anyThisAsGlobal, 'y');

/** The start of any loop but a plain `for…of`, which is never watched. A comment may follow it. */
const loopStart = /\b(?:for|while)\s*(?!\((?:const|let) \w+ of )[(/]/;

/** False if the text shows that a script need not be parsed. */
export function mayNeedRewriting(source: string, countsLoops: boolean): boolean {
  const mayTurn = (countsLoops || /\bawait\b/.test(source)) && loopStart.test(source);
  if (mayTurn || /\b(?:import|eval)\s*[(/]|\(eval\s*\)/.test(source)) return true;
  if (/\.(?:localeCompare|toLocaleString)\b/.test(source)) return true;
  return !strictFile.test(source) && anyThisAsGlobal.test(source);
}

/** What a sloppy script declares with `var` and `function` at its top level. */
export function globalDeclarations(source: string): { variables: string[]; functions: string[] } {
  if (strictFile.test(source) || !/\b(?:var|function)\b/.test(source))
    return { variables: [], functions: [] };
  const { globalScope } = analyze(parseScript(source) as never, scopeOptions);
  const named = (is: (definition: Variable['defs'][number]) => boolean): string[] =>
    globalScope!.variables.filter(({ defs }) => defs.some(is)).map(({ name }) => name);
  return {
    variables: named((one) => one.type === 'Variable' && one.parent.kind === 'var'),
    functions: named(({ type }) => type === 'FunctionName'),
  };
}

/** The undeclared names that a script assigns outside strict mode. */
export function implicitGlobals(source: string): Set<string> {
  const program = parseScript(source);
  const { globalScope } = analyze(program as never, { ...scopeOptions, sourceType: 'commonjs' });
  const written = globalScope?.through.filter((use) => use.isWrite() && !use.from.isStrict);
  return new Set(written?.map(({ identifier }) => (identifier as { name: string }).name));
}

const getters = (values: ReadonlyMap<string, string>): string =>
  `{ ${[...values].map(([name, value]) => `${JSON.stringify(name)}: () => ${value}`).join(', ')} }`;

/** Local names of imports, and how each is read. */
function importBindings(program: Program, imports: readonly string[]): Map<string, string> {
  const bindings = new Map<string, string>();
  for (const node of program.body) {
    if (node.type !== 'ImportDeclaration') continue;
    const from = `${own.name}${imports.indexOf(String(node.source.value))}`;
    for (const specifier of node.specifiers) {
      const { name } = specifier.local;
      if (specifier.type === 'ImportNamespaceSpecifier') bindings.set(name, from);
      else if (specifier.type === 'ImportDefaultSpecifier') bindings.set(name, `${from}.default`);
      else bindings.set(name, from + member(specifier.imported));
    }
  }
  return bindings;
}

type Name = { type: 'Identifier'; name: string } | { type: 'Literal'; value?: unknown };
const nameOf = (name: Name): string =>
  name.type === 'Identifier' ? name.name : String(name.value);
const member = (name: Name): string => `[${JSON.stringify(nameOf(name))}]`;

function rewriteReferences(
  text: MagicString,
  variable: Variable,
  access: string,
  walk: Walk,
): void {
  for (const reference of variable.references) {
    const node = (reference as Reference).identifier as unknown as Node;
    const parent = walk.parents.get(node.start);
    text.overwrite(node.start, node.end, replacement(access, variable.name, node, parent));
  }
}

/** A call through the namespace must not make it `this`: the function is taken out first. */
function replacement(access: string, name: string, node: Node, parent?: AnyNode): string {
  if (parent?.type === 'Property' && parent.shorthand) return `${name}: ${access}`;
  const isCalled = parent?.type === 'CallExpression' && parent.callee.start === node.start;
  const isTag = parent?.type === 'TaggedTemplateExpression' && parent.tag.start === node.start;
  return isCalled || isTag ? `__plain(${access})` : access;
}

interface Found {
  readonly imports: readonly string[];
  /** By exported name: the expression that reads it. */
  readonly exported: Map<string, string>;
  readonly stars: string[];
}

function sourceOf(node: Program['body'][number]): string | null {
  const isLink =
    node.type === 'ImportDeclaration' ||
    node.type === 'ExportAllDeclaration' ||
    node.type === 'ExportNamedDeclaration';
  return isLink && node.source ? String(node.source.value) : null;
}

function rewriteStatement(text: MagicString, node: Program['body'][number], found: Found): void {
  const source = sourceOf(node);
  const from = source === null ? '' : `${own.name}${found.imports.indexOf(source)}`;
  switch (node.type) {
    case 'ImportDeclaration':
      blank(text, node);
      break;
    case 'ExportAllDeclaration':
      if (node.exported) found.exported.set(nameOf(node.exported as Name), from);
      else found.stars.push(source as string);
      blank(text, node);
      break;
    case 'ExportNamedDeclaration':
      if (node.declaration) {
        for (const name of declaredNames(node.declaration)) found.exported.set(name, name);
        text.remove(node.start, node.declaration.start);
        break;
      }
      for (const { local, exported } of node.specifiers) {
        const value = source === null ? nameOf(local as Name) : from + member(local as Name);
        found.exported.set(nameOf(exported as Name), value);
      }
      blank(text, node);
      break;
    case 'ExportDefaultDeclaration':
      rewriteDefault(text, node, found);
  }
}

/** Takes a statement away and leaves its lines, so that later ones keep their numbers. */
function blank(text: MagicString, { start, end }: Node): void {
  const lines = text.original.slice(start, end).replace(/[^\n]+/g, '');
  text.overwrite(start, end, `;${lines}`);
}

function rewriteDefault(
  text: MagicString,
  node: Extract<ModuleDeclaration, { type: 'ExportDefaultDeclaration' }>,
  found: Found,
): void {
  const { declaration } = node;
  const isDeclaration =
    declaration.type === 'FunctionDeclaration' || declaration.type === 'ClassDeclaration';
  if (!isDeclaration) {
    const [keywords] = /^export\s+default/.exec(text.original.slice(node.start)) ?? [''];
    text.overwrite(node.start, node.start + keywords.length, `const ${own.first} =`);
    found.exported.set('default', own.first);
    return;
  }
  text.remove(node.start, declaration.start);
  found.exported.set('default', declaration.id?.name ?? own.first);
  if (declaration.id) return;
  const { start, end } = declaration;
  const keyword = /^(async\s+)?(function\s*\*?|class)/.exec(text.original.slice(start, end));
  text.appendLeft(start + (keyword?.[0].length ?? 0), ` ${own.first} `);
}

function declaredNames(declaration: AnyNode): string[] {
  if (declaration.type === 'VariableDeclaration') {
    return declaration.declarations.flatMap(({ id }) => patternNames(id));
  }
  const { id } = declaration as { id?: { name: string } | null };
  return id ? [id.name] : [];
}

function patternNames(pattern: AnyNode): string[] {
  switch (pattern.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((property) =>
        patternNames(property.type === 'Property' ? property.value : property.argument),
      );
    case 'ArrayPattern':
      return pattern.elements.flatMap((element) => (element ? patternNames(element) : []));
    case 'AssignmentPattern':
      return patternNames(pattern.left);
    case 'RestElement':
      return patternNames(pattern.argument);
    default:
      return [];
  }
}

/**
 * `import(…)` and `import.meta` become what the loader hands in, `a.localeCompare(b)` and
 * `a.toLocaleString()` functions of the process: the engine's own depend on the real machine.
 */
function rewriteCalls(text: MagicString, walk: Walk, countsLoops: boolean): void {
  const counted = countsLoops ? walk.open.filter((loop) => !walk.turning.has(loop)) : [];
  for (const loop of [...walk.turning, ...counted]) {
    const { body } = loop;
    const turn = walk.turning.has(loop) ? awaitingTurn : '__loops();';
    const isBlock = body.type === 'BlockStatement';
    text.appendLeft(body.start + (isBlock ? 1 : 0), `${isBlock ? '' : '{'} ${turn} `);
    if (!isBlock) text.appendLeft(body.end, '}');
  }
  for (const node of walk.dynamicImports) {
    text.overwrite(node.start, node.start + 'import'.length, '__import');
  }
  for (const { start, property, optional, mayStop } of walk.comparisons) {
    const { original } = text;
    const [dot, bracket] = [
      original.lastIndexOf('.', property.start),
      original.indexOf('(', property.end),
    ];
    const name = `'${original.slice(property.start, property.end)}'`;
    if (mayStop) {
      text.appendLeft(start, `__localizedIfAny(${name}, `);
      text.overwrite(dot - (optional ? 1 : 0), bracket, ')?.');
      continue;
    }
    const isEmpty = /^\s*\)/.test(original.slice(bracket + 1));
    text.appendLeft(start, `__localized(${name}, `);
    text.overwrite(dot, bracket + 1, isEmpty ? '' : ', ');
  }
  for (const { start, end, callee } of walk.evals) {
    const afterName = text.original.slice(callee.end, end);
    const bracket = /^(?:[\s)]|\/\/.*|\/\*[\s\S]*?\*\/)*\(/.exec(afterName)![0].length;
    text.appendLeft(start, '__eval.begin()(');
    text.prependLeft(callee.end + bracket, '__eval.text(');
    text.prependRight(end - 1, '))');
  }
  for (const node of walk.metas) text.overwrite(node.start, node.end, '__meta');
}

/** Waits for ever once the process spins. */
const awaitingTurn = 'if (__spins()) await __spins.forever;';

interface Comparison {
  readonly start: number;
  readonly property: Node;
  /** Written as `?.localeCompare`. */
  readonly optional: boolean;
  readonly mayStop: boolean;
}

type Loop = Extract<AnyNode, { readonly body: Statement; readonly type: `${string}Statement` }>;

/** One way through the tree, which notes what the rewriting needs. */
class Walk {
  /** By the place of an identifier: the node it stands in. */
  readonly parents = new Map<number, AnyNode>();
  readonly dynamicImports: Node[] = [];
  readonly metas: Node[] = [];
  /** Calls of localeCompare: where each begins, and its name. */
  readonly comparisons: Comparison[] = [];
  awaitsAtTop = false;
  /** Direct calls of `eval`. */
  readonly evals: CallExpression[] = [];
  /** Each `this` outside a class, except right after `new`, where no call can stand. */
  readonly sloppyThis: Node[] = [];
  #classes = 0;
  #newCallee = -1;
  /** Loops without a counter, which may wait for something that cannot happen meanwhile. */
  readonly open: Loop[] = [];
  /** Loops that wait in each turn: when nothing that they wait for takes time, they never end. */
  readonly turning = new Set<Loop>();
  /** The innermost loops around the current node, within its function. */
  #loops: Loop[] = [];

  constructor(program: Program) {
    this.#visit(program, 0);
  }

  #call(node: CallExpression): void {
    const isEval = node.callee.type === 'Identifier' && node.callee.name === 'eval';
    if (isEval && !node.optional && node.arguments.length > 0) this.evals.push(node);
    if (!isComparison(node)) return;
    const { property, optional } = node.callee as MemberExpression;
    this.comparisons.push({ start: node.start, property, optional, mayStop: mayStop(node) });
  }

  #visit(node: AnyNode, functions: number): void {
    if (node.type === 'ImportExpression') this.dynamicImports.push(node);
    if (node.type === 'MetaProperty' && node.meta.name === 'import') this.metas.push(node);
    if (node.type === 'CallExpression') this.#call(node);
    if (node.type === 'NewExpression') this.#newCallee = node.callee.start;
    if (node.type === 'ThisExpression' && this.#classes === 0 && node.start !== this.#newCallee)
      this.sloppyThis.push(node);
    if (node.type === 'ClassBody') this.#classes++;
    const awaits =
      node.type === 'AwaitExpression' || (node.type === 'ForOfStatement' && node.await);
    if (awaits && functions === 0) this.awaitsAtTop = true;
    if (awaits) for (const loop of this.#loops) this.turning.add(loop);
    if (isLoop(node) && !('update' in node && node.update)) this.open.push(node);
    const outer = this.#loops;
    if (isFunction(node)) this.#loops = [];
    else if (isLoop(node)) this.#loops = [...outer, node];
    const inner = functions + (isFunction(node) ? 1 : 0);
    for (const value of Object.values(node)) {
      for (const child of Array.isArray(value) ? value : [value]) {
        if (!isNode(child)) continue;
        if (child.type === 'Identifier') this.parents.set(child.start, node);
        this.#visit(child, inner);
      }
    }
    this.#loops = outer;
    if (node.type === 'ClassBody') this.#classes--;
  }
}

function isComparison({ callee, optional }: CallExpression): boolean {
  if (callee.type !== 'MemberExpression' || callee.computed) return false;
  if (callee.object.type === 'Super' || callee.property.type !== 'Identifier' || optional)
    return false;
  return /^(localeCompare|toLocaleString)$/.test(callee.property.name);
}

/** Whether a `?.` in it may leave out what follows. */
function mayStop(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || mayStop(node.object);
  return node.type === 'CallExpression' && (node.optional || mayStop(node.callee));
}

const isLoop = (node: AnyNode): node is Loop => /^(While|DoWhile|For)Statement$/.test(node.type);

const isFunction = ({ type }: AnyNode): boolean =>
  /Function|^PropertyDefinition$|^StaticBlock$/.test(type);

const isNode = (value: unknown): value is AnyNode =>
  typeof value === 'object' && value !== null && typeof (value as Node).type === 'string';

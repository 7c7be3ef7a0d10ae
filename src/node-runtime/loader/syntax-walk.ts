/** What modules and scripts have in common: the calls and loops that the loader rewrites. */
import { createRequire } from 'node:module';
import type { AnyNode, CallExpression, MemberExpression, Node, Program, Statement } from 'acorn';
import type { analyze as Analyze } from 'eslint-scope';
import type MagicString from 'magic-string';

/** Loaded on first use, because scenarios without services import this file too. */
export const loadAnalyzer = (): typeof Analyze =>
  (createRequire(import.meta.url)('eslint-scope') as { analyze: typeof Analyze }).analyze;
export const analyze: typeof Analyze = (...values) => loadAnalyzer()(...values);

export const options = { ecmaVersion: 'latest', ranges: true } as const;
/** Without `ignoreEval`, no name is resolved in a scope that has a direct `eval`. */
export const scopeOptions = { ecmaVersion: 2026, ignoreEval: true } as const;

/**
 * `import(…)` and `import.meta` become what the loader hands in, and methods such as
 * `a.localeCompare(b)` functions of the process: the engine's own depend on the real machine.
 */
export function rewriteCalls(text: MagicString, walk: Walk, countsLoops: boolean): void {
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
  for (const { start, property, optional, mayLack, mayStop } of walk.comparisons) {
    const { original } = text;
    const [dot, bracket] = [
      original.lastIndexOf('.', property.start),
      original.indexOf('(', property.end),
    ];
    const name = `'${original.slice(property.start, property.end)}'`;
    if (mayStop || mayLack) {
      text.appendLeft(start, `__localizedIfAny(${name}, `);
      text.overwrite(dot - (optional ? 1 : 0), bracket, `, ${mayStop}, ${mayLack})?.`);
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
  /** Written as `localeCompare?.(…)`. */
  readonly mayLack: boolean;
  readonly mayStop: boolean;
}

type Loop = Extract<AnyNode, { readonly body: Statement; readonly type: `${string}Statement` }>;

/** One way through the tree, which notes what the rewriting needs. */
export class Walk {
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
    this.comparisons.push({
      start: node.start,
      property,
      optional,
      mayLack: node.optional,
      mayStop: mayStop(node.callee as AnyNode),
    });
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
      node.type === 'AwaitExpression' ||
      (node.type === 'ForOfStatement' && node.await) ||
      (node.type === 'VariableDeclaration' && node.kind === 'await using');
    if (awaits && functions === 0) this.awaitsAtTop = true;
    if (awaits) for (const loop of this.#loops) this.turning.add(loop);
    if (isLoop(node) && !hasCounter(node)) this.open.push(node);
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

function isComparison({ callee }: CallExpression): boolean {
  if (callee.type !== 'MemberExpression' || callee.computed) return false;
  if (callee.object.type === 'Super' || callee.property.type !== 'Identifier') return false;
  return /^(localeCompare|toLocale(String|UpperCase|LowerCase))$/.test(callee.property.name);
}

/** Whether a `?.` in it may leave out what follows. */
function mayStop(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || mayStop(node.object);
  return node.type === 'CallExpression' && (node.optional || mayStop(node.callee));
}

const isLoop = (node: AnyNode): node is Loop => /^(While|DoWhile|For)Statement$/.test(node.type);

/** Whether a `for` loop has an update and a comparison, unlike `for (let n = 0; !isDone; n++)`. */
const hasCounter = (loop: Loop): boolean =>
  loop.type === 'ForStatement' &&
  !!loop.update &&
  /^(Binary|Logical)Expression$/.test(loop.test?.type ?? '');

const isFunction = ({ type }: AnyNode): boolean =>
  /Function|^PropertyDefinition$|^StaticBlock$/.test(type);

const isNode = (value: unknown): value is AnyNode =>
  typeof value === 'object' && value !== null && typeof (value as Node).type === 'string';

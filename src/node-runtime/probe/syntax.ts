/** Questions about the syntax tree of a user's file, for instrument.ts. */
import type { AnyNode } from 'acorn';
import { childrenOf, isFunctionNode } from '../source/syntax-tree.ts';

const mayThrow = /^(Expression|Return|Throw|If|Switch|While|For|ForIn|ForOf)Statement$|^VariableDe/;
const exits = /^(Return|Continue|Break)Statement$/;

export const isDirective = (node: AnyNode): boolean =>
  'directive' in node && node.directive !== undefined;

export const isInList = ({ type }: AnyNode): boolean =>
  /^(BlockStatement|StaticBlock|SwitchCase)$/.test(type);

/** Whether a node is a statement whose line is recorded before it runs. */
export function isMarked(node: AnyNode, parent: AnyNode): boolean {
  if (!(mayThrow.test(node.type) || exits.test(node.type)) || node.type === 'VariableDeclarator')
    return false;
  if (/^(Labeled|Program|Export)/.test(parent.type)) return false;
  return isInList(parent) || node.type !== 'VariableDeclaration';
}

export const unlabeled = (node: AnyNode): AnyNode =>
  node.type === 'LabeledStatement' ? unlabeled(node.body) : node;

/** The part of a callee that names the function: in a chain over several lines, the method. */
export function nameOf(callee: AnyNode): AnyNode {
  if (callee.type === 'ParenthesizedExpression') return nameOf(callee.expression);
  if (callee.type === 'SequenceExpression') return nameOf(callee.expressions.at(-1) ?? callee);
  return callee.type === 'MemberExpression' ? callee.property : callee;
}

export function containsCall(node: AnyNode): boolean {
  if (node.type === 'CallExpression' || node.type === 'NewExpression') return true;
  return !isFunctionNode(node) && childrenOf(node).some(containsCall);
}

/** A body may declare a function's name twice, but the `try` block around it could not. */
export function redeclaresFunction(statements: readonly AnyNode[]): boolean {
  const names = statements.flatMap((node) =>
    node.type === 'FunctionDeclaration' && node.id ? [node.id.name] : [],
  );
  if (names.length === 0) return false;
  const declares = (node: AnyNode): boolean =>
    node.type === 'VariableDeclaration' && node.kind === 'var'
      ? node.declarations.some(({ id }) => mentions(id))
      : !isFunctionNode(node) && childrenOf(node).some(declares);
  const mentions = (node: AnyNode): boolean =>
    node.type === 'Identifier' ? names.includes(node.name) : childrenOf(node).some(mentions);
  return new Set(names).size < names.length || statements.some(declares);
}

/** The name of the called function or method; empty if it has none. */
export function calledName(node: AnyNode | undefined): string {
  const name = node?.type === 'CallExpression' ? nameOf(node.callee) : undefined;
  return name?.type === 'Identifier' ? name.name : '';
}

/** Whether the code of this function or loop has a node of that kind. */
export const has = (node: AnyNode, isIt: (one: AnyNode) => boolean): boolean =>
  isIt(node) || (!isFunctionNode(node) && childrenOf(node).some((one) => has(one, isIt)));

export const isAwait = ({ type }: AnyNode): boolean => type === 'AwaitExpression';

export const isAwaitUsing = (node: AnyNode): boolean =>
  node.type === 'VariableDeclaration' && node.kind === 'await using';

/** The nodes around the last of `path`, from the inside, up to its function. */
function within(path: readonly AnyNode[]): AnyNode[] {
  return path.slice(path.findLastIndex(isFunctionNode) + 1).reverse();
}

/**
 * The `if` under which the last of `path` ends its function or turn without a further call. In a
 * `catch` clause, it is that statement itself.
 */
export function conditionOfExit(path: readonly AnyNode[]): AnyNode | undefined {
  const exit = path.at(-1)!;
  if (!exits.test(exit.type) || has(exit, isAwait)) return undefined;
  if (exit.type === 'ReturnStatement' && exit.argument?.type === 'CallExpression') return undefined;
  const around = within(path).find(({ type }) => /^(If|For|While|Do|Switch|Catch)/.test(type));
  if (around?.type === 'CatchClause') return exit;
  return around?.type === 'IfStatement' ? around : undefined;
}

/** Whether nothing is awaited after the last of `path` if it succeeds, in its function or turn. */
export function isLastAwait(path: readonly AnyNode[]): boolean {
  const goesOn = (node: AnyNode): boolean =>
    isAwait(node) || (node.type === 'ReturnStatement' && containsCall(node));
  const around = within(path);
  for (const [at, node] of around.entries()) {
    if (node.type === 'ForOfStatement') return true;
    if (node.type !== 'BlockStatement') continue;
    for (const next of node.body.filter(({ start }) => start > around[at - 1]!.start)) {
      if (has(next, goesOn)) return false;
      if (exits.test(next.type)) return true;
    }
  }
  return true;
}

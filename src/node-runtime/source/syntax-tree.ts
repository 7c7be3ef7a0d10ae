/** Parsing and walking JavaScript, for the passes that edit or inspect user code. */
import { type AnyNode, type Program, parse } from 'acorn';

export type FunctionNode = Extract<AnyNode, { params: unknown }>;

/** Parentheses are nodes, so that an edit around an expression encloses them. */
export function parseTree(code: string, format: string): Program {
  return parse(code, {
    ecmaVersion: 'latest',
    sourceType: format === 'module' ? 'module' : 'commonjs',
    allowHashBang: true,
    preserveParens: true,
    locations: true,
  });
}

export function childrenOf(node: AnyNode): AnyNode[] {
  return Object.values(node)
    .flat()
    .filter((value): value is AnyNode => typeof (value as AnyNode | null)?.type === 'string');
}

export const isFunctionNode = (node: AnyNode): node is FunctionNode => 'params' in node;

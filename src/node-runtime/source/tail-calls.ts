/**
 * Bun's engine drops the frame of a strict function that ends in a call. The user's line would then
 * be missing from the stack of `() => process.exit(1)` or `return JSON.parse(text)`.
 */
import type { AnyNode } from 'acorn';
import MagicString from 'magic-string';
import type { Source } from './source.ts';
import { childrenOf, parseTree } from './syntax-tree.ts';

const dropsFrames = 'Bun' in globalThis;
const mayEndInCall = /^(Call|Chain|Conditional|Logical|Parenthesized|Sequence|TaggedTemplate)Exp/;

export function withoutTailCalls(source: Source, format: string): Source {
  if (!dropsFrames) return source;
  const edits = new MagicString(source.code);
  const visit = (node: AnyNode): void => {
    const result = resultOf(node);
    const isWrapped = result != null && mayEndInCall.test(result.type);
    if (isWrapped) edits.appendRight(result.start, '[(');
    for (const child of childrenOf(node)) visit(child);
    if (isWrapped) edits.appendLeft(result.end, ')][0]');
  };
  visit(parseTree(source.code, format));
  return source.edited(edits);
}

function resultOf(node: AnyNode): AnyNode | null | undefined {
  if (node.type === 'ReturnStatement') return node.argument;
  return node.type === 'ArrowFunctionExpression' ? node.body : null;
}

/**
 * Reports what a user file compares, so that `init` can learn which values a service expects.
 * `a === b` becomes `__compared(a) === __compared(b, true)`. A `switch`, `list.includes(b)` and
 * `table[b]` are reported in the same way. The function must return its first argument.
 */
import type { AnyNode } from 'acorn';
import MagicString from 'magic-string';
import type { Source } from './source.ts';
import { childrenOf, parseTree } from './syntax-tree.ts';

export function withComparisons(source: Source, format: string): Source {
  const edits = new MagicString(source.code);
  const ends = new Map<AnyNode, string>();
  /** `isFixed`: a call around a receiver would change the meaning, as in `a?.b[c]`. */
  const visit = (node: AnyNode, isFixed: boolean): void => {
    if (ends.has(node)) edits.appendRight(node.start, ' __compared(');
    const [left, ...rights] = operandsOf(node, isFixed);
    if (left !== undefined && left.type !== 'Super') {
      ends.set(left, ')');
      for (const right of rights) ends.set(right, ', true)');
    }
    const isChain = node.type === 'ChainExpression' || node.type === 'NewExpression';
    const continues = isFixed && /^(Member|Call)Expression$/.test(node.type);
    for (const child of childrenOf(node)) visit(child, isChain || continues);
    if (ends.has(node)) edits.appendLeft(node.end, ends.get(node)!);
  };
  visit(parseTree(source.code, format), false);
  return source.edited(edits);
}

function operandsOf(node: AnyNode, isFixed: boolean): AnyNode[] {
  const all = ((): AnyNode[] => {
    if (node.type === 'BinaryExpression')
      return /^[=!]==?$/.test(node.operator) ? [node.left, node.right] : [];
    if (node.type === 'SwitchStatement')
      return [node.discriminant, ...node.cases.flatMap(({ test }) => test ?? [])];
    if (isFixed) return [];
    if (node.type === 'MemberExpression') return node.computed ? [node.object, node.property] : [];
    if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return [];
    const { object, property, computed } = node.callee;
    const looksUp = !computed && 'name' in property && /^(includes|has|get)$/.test(property.name);
    return looksUp && node.arguments.length === 1 ? [object, node.arguments[0]!] : [];
  })();
  return all.some(({ type }) => /^(SpreadElement|SequenceExpression)$/.test(type)) ? [] : all;
}

/** The edits by which instrumented code shows its values to its frame (attribution.ts). */
import type { AnyNode, CallExpression, ForOfStatement } from 'acorn';
import type MagicString from 'magic-string';
import { type FunctionNode, isFunctionNode } from '../source/syntax-tree.ts';
import { calledName, containsCall, has } from './syntax.ts';

export const frame = '__ordeal_frame';

const stores = /^(push|unshift|next|enqueue|add|set)$/;
const isNeverTagged = /Literal$|Function|Class|^(Binary|Unary|Update|Spread)/;

const isCall = (node: AnyNode): boolean =>
  node.type === 'CallExpression' || node.type === 'ChainExpression';

/** The argument of a call's site that says what kind of call it is; empty for most. */
export function kindOfCall(node: AnyNode, parent: AnyNode): string {
  const name = calledName({ ...node, type: 'CallExpression' } as AnyNode);
  if (name === 'setTimeout') return ", 'timer'";
  if (/^((Kafka)?[cC]onsumer|subscribe)$/.test(name)) return ", 'consumer'";
  if (/^[pP]roducer$/.test(name)) return ", 'producer'";
  if (name === 'setInterval') return ", 'repeat'";
  if (/^(find(Last)?(Index)?|some|every|filter|sort|toSorted)$/.test(name)) return ", 'search'";
  if (/^(map|flatMap|forEach|reduce)$/.test(name)) return ", 'each'";
  return /^(Return|Await|ArrowFunction)/.test(parent.type) ? ", 'tail'" : '';
}

/**
 * The calls of the frame that enclose the last node of `path`, from the outside, as pairs of
 * opening and closing text. `siteOf` gives the number of a call's site.
 */
export function enclosing(
  path: readonly AnyNode[],
  code: string,
  siteOf: (call: AnyNode) => number | null,
): [string, string][] {
  const [node, parent, above] = [path.at(-1)!, path.at(-2)!, path.at(-3)];
  const all: [string, string][] = [];
  const add = (method: string, before = '', after = ''): unknown =>
    all.push([` ${frame}.${method}(${before}`, `${after})`]);
  // An enclosed part of an optional chain would no longer end the whole chain.
  const isChained = (one: AnyNode): boolean => code.slice(one.start, one.end).includes('?.');
  const isStore = (call: AnyNode | undefined): boolean =>
    call?.type === 'CallExpression' &&
    call.callee.type === 'MemberExpression' &&
    call.callee.object.type !== 'Super' &&
    stores.test(calledName(call)) &&
    siteOf(call) !== null &&
    !isChained(call.callee);
  const argumentsOf = (one?: AnyNode): AnyNode[] =>
    one && 'arguments' in one ? one.arguments : [];

  const isSpread = parent.type === 'SpreadElement';
  const [call, argument] = isSpread ? [above, parent] : [parent, node];
  if (node.type !== 'SpreadElement' && argumentsOf(call).includes(argument)) {
    if (argumentsOf(call).at(-1) === argument && isStore(call)) {
      const how = /^(add|set)$/.test(calledName(call)) ? 'kept' : 'queued';
      add('keep', `${siteOf(call!)}, '${how}', ${isSpread}, `);
    } else if (!isNeverTagged.test(node.type)) add('pass');
  }
  if (parent.type === 'MemberExpression' && parent.object === node && isStore(above))
    if ((above as AnyNode & { callee: AnyNode }).callee === parent) add('into');

  // In the callee of `new`, a call would take that keyword.
  for (const at of path.slice(0, -1).some(({ type }) => type === 'NewExpression') ? [] : [-2, -3]) {
    const { target, key, use } = accessOf(path.at(at), path.at(at - 1)) ?? {};
    const site =
      (node === target || node === key) && !isChained(path.at(at)!) ? siteOf(path.at(at)!) : null;
    if (site !== null) add(node === key ? 'key' : 'on', node === key ? `${site}, '${use}', ` : '');
  }
  const isVoid = parent.type === 'UnaryExpression' && parent.operator === 'void';
  const isStatement = parent.type === 'ExpressionStatement' || isVoid;
  const isReturned = parent.type === 'ReturnStatement' || isFunctionNode(parent);
  if (isCall(node) && (isStatement || isReturned)) {
    // `forEach` drops what its callback returns.
    const isDropped = isStatement || (isFunctionNode(parent) && calledName(above) === 'forEach');
    add('result', `${isDropped}, `);
  }

  const isUsedWhole = !/^(Member|Call|New|TaggedTemplate|Chain)Expression$/.test(parent.type);
  const isRemoval = /^(shift|pop|splice)$/.test(calledName(node)) && !isStatement;
  if (isDiscarded(node, parent, above)) add('removed');
  const replaced = replacedBy(node, parent, code);
  if (replaced !== undefined) add('replaces', `() => ${replaced}, `);
  if (isRemoval && !isChained(node)) add('took', '', ', true');
  const isPick = node.type === 'MemberExpression' && node.computed && isUsedWhole;
  if (isPick && parent.type === 'VariableDeclarator' && path.some(isLoop))
    add('took', '', ', false');
  const isParse = node.type === 'CallExpression' && /^JSON\.parse\($/.test(calleeText(node, code));
  const isNew =
    node.type === 'NewExpression' && !/new\s+$/.test(code.slice(node.start - 8, node.start));
  if (node.type === 'ObjectExpression' || isNew || isParse) add('made');
  return all;
}

/** For `a.get(k)`, `a.set(k, v)`, `a[k]` and the like. */
function accessOf(
  node?: AnyNode,
  parent?: AnyNode,
): { target: AnyNode; key: AnyNode; use: string } | null {
  const isMethod = /^(get|has|set|add)$/.test(calledName(node));
  const member = isMethod ? (node as CallExpression).callee : node;
  if (member?.type !== 'MemberExpression' || member.object.type === 'Super') return null;
  const key = isMethod ? (node as CallExpression).arguments[0] : member.computed && member.property;
  if (!key || /^(Spread|Sequence)/.test(key.type) || (!isMethod && key.type === 'Literal'))
    return null;
  const operator =
    parent?.type === 'AssignmentExpression' && parent.left === node && parent.operator;
  const isWrite = operator === '=' || /^(set|add)$/.test(calledName(node));
  const use = isWrite ? 'write' : operator || parent?.type === 'UpdateExpression' ? 'both' : 'read';
  return { target: member.object, key, use };
}

function isDiscarded(node: AnyNode, parent: AnyNode, above: AnyNode | undefined): boolean {
  if (parent.type === 'ExpressionStatement') return /^(shift|pop|splice)$/.test(calledName(node));
  const isReceiver = parent.type === 'MemberExpression' && parent.object === node;
  const isPlain =
    /^(Identifier|MemberExpression)$/.test(node.type) &&
    !has(node, (one) => 'optional' in one && one.optional === true);
  return (
    isReceiver &&
    isPlain &&
    calledName(above) === 'clear' &&
    (above as CallExpression).callee === parent
  );
}

/** For the right side of `a = []`, `a = a.slice(n)` or `a.length = 0`: the text `a`. */
function replacedBy(node: AnyNode, parent: AnyNode, code: string): string | undefined {
  if (parent.type !== 'AssignmentExpression' || parent.right !== node || parent.operator !== '=')
    return undefined;
  const [left, right] = [parent.left, node].map(({ start, end }) =>
    code.slice(start, Math.min(end, start + 200)),
  ) as [string, string];
  if (!/^[\w$.#]+$/.test(left) || left.startsWith('super.')) return undefined;
  if (left.endsWith('.length')) return right === '0' ? left.slice(0, -'.length'.length) : undefined;
  const isPart = ['slice', 'filter'].some((name) => right.startsWith(`${left}.${name}(`));
  return isPart || /^(\[\]|new (Map|Set)\(\))$/.test(right) ? left : undefined;
}

const calleeText = (call: AnyNode & { callee: AnyNode }, code: string): string =>
  code.slice(call.start, Math.min(call.callee.end + 1, call.start + 20));

export const isLoop = ({ type }: AnyNode): boolean =>
  /^(For|ForIn|ForOf|While|DoWhile)Statement$/.test(type);

/**
 * An expression for the arguments of a function. An arrow function with a pattern has no name for
 * its argument, so `({ a }, b) =>` becomes `(P0, P1, ...{ K: { a } = P0, K: b = P1 }) =>`. No array
 * has the key K, and the function keeps its length.
 */
export function argumentsOf(node: FunctionNode, code: string, edits: MagicString): string {
  const { params, type } = node;
  if (type !== 'ArrowFunctionExpression') return 'arguments';
  const last = params.at(-1);
  const tail = last && /^\s*(,?)\s*\)/.exec(code.slice(last.end, node.body.start));
  const isSimple = params.every((one) => /^(Identifier|(Object|Array)Pattern)$/.test(one.type));
  if (!tail || !isSimple || params.every((one) => one.type === 'Identifier')) {
    const named = params.map((one) => (one.type === 'AssignmentPattern' ? one.left : one));
    return `[${named.flatMap((one) => (one.type === 'Identifier' ? one.name : []))}]`;
  }
  const names = params.map((_, at) => `__ordeal_argument${at}`);
  for (const [at, { start, end }] of params.entries()) {
    edits.prependRight(start, `${at === 0 ? `${names}, ...{ ` : ''}__ordeal_none: `);
    edits.appendLeft(end, ` = ${names[at]}${at === params.length - 1 ? ' }' : ''}`);
  }
  const comma = last.end + tail[0].indexOf(',');
  if (tail[1] !== '') edits.update(comma, comma + 1, ' ');
  return `[${names}]`;
}

/**
 * The name of the element of a `for…of`. A pattern moves into the body, and `prologue` is its
 * declaration there. Null if the pattern has code of its own.
 */
export function elementOf(
  { left }: ForOfStatement,
  code: string,
  edits: MagicString,
): { name: string; prologue: string } | null {
  const target = left.type === 'VariableDeclaration' ? left.declarations[0]!.id : left;
  if (target.type === 'Identifier') return { name: target.name, prologue: '' };
  const text = code.slice(target.start, target.end);
  const hasCode =
    containsCall(target) || has(target, isFunctionNode) || /[/`]|await|yield/.test(text);
  if (left.type !== 'VariableDeclaration' || hasCode || /=\s*\{/.test(text)) return null;
  const name = '__ordeal_element';
  edits.update(target.start, target.end, ` ${name}${text.replace(/[^\n]/g, '')}`);
  return { name, prologue: `${left.kind} ${text.replace(/\r?\n/g, ' ')} = ${name}; ` };
}

/**
 * Adds coverage counters to a user file. Each is `__counts[key]++`, which calls nothing and takes
 * no turn of the event loop, so the program runs the same with and without them.
 */
import type { AnyNode } from 'acorn';
import MagicString from 'magic-string';
import { isUserFile } from './sites.ts';
import type { Source } from './source.ts';
import { childrenOf, isFunctionNode, parseTree } from './syntax-tree.ts';

/** By `file:line:column what`, where `what` is `statement`, `catch`, `retry` or an arm's index. */
export type CodeCounts = Record<string, number>;

export function withCounters(source: Source, format: string): { source: Source; keys: string[] } {
  const pass = new Pass(source);
  pass.visit(parseTree(source.code, format));
  return { source: source.edited(pass.edits), keys: pass.keys };
}

const neverRuns = /^(Import|ExportAll|Function)Declaration$|^EmptyStatement$/;

class Pass {
  readonly edits: MagicString;
  readonly keys: string[] = [];
  readonly #source: Source;
  /** Text to put around nodes that have not been visited yet. */
  readonly #around = new Map<AnyNode, readonly [before: string, after: string]>();

  constructor(source: Source) {
    this.#source = source;
    this.edits = new MagicString(source.code);
  }

  visit(node: AnyNode): void {
    const [before, after] = this.#around.get(node) ?? [];
    if (before) this.edits.appendRight(node.start, before);
    this.#count(node);
    for (const child of childrenOf(node)) this.visit(child);
    if (after) this.edits.appendLeft(node.end, after);
  }

  #count(node: AnyNode): void {
    switch (node.type) {
      case 'Program':
      case 'BlockStatement':
      case 'StaticBlock':
        for (const one of node.body) this.#statement(one);
        break;
      case 'SwitchStatement':
        for (const [arm, { consequent }] of node.cases.entries()) {
          for (const one of consequent) this.#statement(one);
          if (consequent[0]) this.#wrap(consequent[0], `${this.#counter(node, arm)};`);
        }
        break;
      case 'IfStatement':
        this.#body(node.consequent, this.#counter(node, 0));
        if (node.alternate) this.#body(node.alternate, this.#counter(node, 1));
        else this.#wrap(node.consequent, '', `else{${this.#counter(node, 1)}}`);
        break;
      case 'ConditionalExpression':
        for (const [arm, one] of [node.consequent, node.alternate].entries())
          this.#wrap(one, `(${this.#counter(node.consequent, arm)},`, ')');
        break;
      case 'LogicalExpression':
        this.#wrap(node.right, `(${this.#counter(node.right, 0)},`, ')');
        break;
      case 'CatchClause':
        this.#body(node.body, this.#counter(node, 'catch'));
        break;
      case 'CallExpression': {
        const [{ callee }, [handler]] = [node, node.arguments];
        const isCatch =
          'property' in callee && 'name' in callee.property && callee.property.name === 'catch';
        if (isCatch && handler && isFunctionNode(handler))
          this.#handler(handler.body, this.#counter(handler, 'catch'));
      }
    }
  }

  #statement(node: AnyNode): void {
    if (neverRuns.test(node.type) || 'directive' in node) return;
    this.#wrap(node, `;${this.#counter(node, 'statement')};`);
    let loop = node;
    while (loop.type === 'LabeledStatement') loop = loop.body;
    if (!isRetryLoop(loop, this.#source.code)) return;
    const attempts = `__attempts${loop.start}`;
    this.#wrap(node, `;var ${attempts}=0;`);
    this.#body(loop.body, `if(${attempts}++)${this.#counter(loop, 'retry')}`);
  }

  #body(node: AnyNode, counter: string): void {
    if (node.type !== 'BlockStatement') this.#statement(node);
    this.#wrap(node, `{${counter};`, '}');
  }

  #handler(body: AnyNode, counter: string): void {
    if (body.type === 'BlockStatement') {
      const first = body.body.find((one) => !('directive' in one));
      this.edits.appendLeft(first?.start ?? body.end - 1, `;${counter};`);
    } else this.#wrap(body, `(${counter},`, ')');
  }

  /** A later call goes around an earlier one. */
  #wrap(node: AnyNode, before: string, after = ''): void {
    const [opens, closes] = this.#around.get(node) ?? ['', ''];
    this.#around.set(node, [before + opens, closes + after]);
  }

  /** A compiler's helpers and bundled packages get no counter. */
  #counter({ loc }: AnyNode, what: string | number): string {
    const at = this.#source.original(loc!.start.line, loc!.start.column + 1);
    if (at === null || !isUserFile(at.file)) return '0';
    const key = `${at.file}:${at.line}:${at.column} ${what}`;
    this.keys.push(key);
    return `__counts[${JSON.stringify(key)}]++`;
  }
}

type Loop = Extract<AnyNode, { type: 'ForStatement' | 'WhileStatement' | 'DoWhileStatement' }>;

/** Its header counts attempts, or it ends from inside a `try` block that has a `catch`. */
function isRetryLoop(node: AnyNode, code: string): node is Loop {
  if (!/^(For|While|DoWhile)Statement$/.test(node.type)) return false;
  const { body } = node as Loop;
  const header = code.slice(node.start, body.start) + code.slice(body.end, node.end);
  const leaves = ({ type }: AnyNode): boolean => /^(Return|Break)Statement$/.test(type);
  return (
    /attempt|retry|retries|\btries/i.test(header) ||
    contains(
      body,
      (one) => one.type === 'TryStatement' && !!one.handler && contains(one.block, leaves),
    )
  );
}

const contains = (node: AnyNode, matches: (node: AnyNode) => boolean): boolean =>
  matches(node) ||
  (!isFunctionNode(node) && childrenOf(node).some((one) => contains(one, matches)));

/**
 * Rewrites a user file so that it reports to a probe. Each function gets a `Frame` (frame.ts):
 *
 *     async function f() { const F = __probe.frame().enter(6, 'async', arguments); try {
 *       F.line(7); F.resumed(await F.wait(8, true, a.b(F.pass(x), ...F.call(9))));
 *     } catch (E) { throw F.threw(E); } finally { F.leave(); } }
 *
 * The numbers stand for sites. Calls keep their shape, so `this`, optional chains and the order of
 * evaluation are unchanged. No line, stack frame or microtask turn is added.
 */
import type {
  AnyNode,
  BlockStatement,
  CallExpression,
  ForOfStatement,
  NewExpression,
  StaticBlock,
} from 'acorn';
import MagicString from 'magic-string';
import { isUserFile, siteAt } from '../source/sites.ts';
import type { Source } from '../source/source.ts';
import { childrenOf, isFunctionNode, parseTree } from '../source/syntax-tree.ts';
import { argumentsOf, elementOf, enclosing, frame, isLoop, kindOfCall } from './data-flow.ts';
import { numberOf } from './frame.ts';
import {
  calledName,
  conditionOfExit,
  containsCall,
  has,
  isAwait,
  isAwaitUsing,
  isDirective,
  isInList,
  isLastAwait,
  isMarked,
  nameOf,
  redeclaresFunction,
  unlabeled,
} from './syntax.ts';

/**
 * `initializer`: a default parameter or class field, which runs outside any function body.
 * `foreign`: a function that the compiler or a bundler added.
 */
type Region = 'top' | 'function' | 'initializer' | 'foreign';

const error = '__ordeal_error';
const scopeAt = (depth: number): string => (depth === 0 ? 'undefined' : `__ordeal_scope${depth}`);
const endFunction = `} catch (${error}) { throw ${frame}.threw(${error}); } finally { ${frame}.leave(); }`;
const hasFrame = (region: Region): boolean => region === 'top' || region === 'function';

export function instrumented(source: Source, format: string): Source {
  const program = parseTree(source.code, format);
  const pass = new Instrumenter(source, program);
  const first = program.body.find((statement) => !isDirective(statement));
  if (first === undefined) return source;
  pass.edits.appendRight(first.start, `;const ${frame} = __probe.topFrame();`);
  for (const statement of program.body) pass.visit(statement, program, 'top');
  return source.edited(pass.edits.append(`\n;${frame}.leave();`));
}

/** Text is opened before the children of a node are visited and closed after them, so it nests. */
class Instrumenter {
  readonly edits: MagicString;
  readonly #source: Source;
  /** The nodes around the one that is being visited, and that node. */
  readonly #path: AnyNode[];
  /** The number of functions and loops with a scope around it. */
  #depth = 0;

  constructor(source: Source, program: AnyNode) {
    this.#source = source;
    this.#path = [program];
    this.edits = new MagicString(source.code);
  }

  visit(node: AnyNode, parent: AnyNode, region: Region): void {
    this.#path.push(node);
    const siteOf = (call: AnyNode): number | null =>
      this.#site(nameOf((call as CallExpression).callee ?? call));
    const around = hasFrame(region) ? enclosing(this.#path, this.#source.code, siteOf) : [];
    const site = hasFrame(region) && isMarked(node, parent) ? this.#site(node) : null;
    if (site !== null) {
      const condition = conditionOfExit(this.#path);
      const branch = condition ? `${frame}.branch(${this.#site(condition) ?? site}); ` : '';
      const mark = `${frame}.line(${site}); ${branch}`;
      around.unshift(isInList(parent) ? [mark, ''] : [`{ ${mark}`, ' }']);
    }
    if (region === 'function' && site !== null && isAwaitUsing(node)) {
      // Disposals run last first, so these two enclose the `await` at the end of the block.
      const name = `__ordeal_using${node.start}`;
      around.push([
        `using ${name} = ${frame}.afterDisposal(); `,
        `; using ${name}_ = ${frame}.beforeDisposal(${site});`,
      ]);
    }
    for (const [open] of around) this.edits.appendRight(node.start, open);
    this.#visitNode(node, parent, region);
    for (const [, close] of around.toReversed()) this.edits.appendLeft(node.end, close);
    this.#path.pop();
  }

  #visitNode(node: AnyNode, parent: AnyNode, region: Region): void {
    const children = (): void => {
      for (const child of childrenOf(node)) this.visit(child, node, region);
    };
    const loop = parent.type === 'LabeledStatement' ? null : unlabeled(node);
    if (isFunctionNode(node) || node.type === 'StaticBlock') this.#function(node);
    else if (node.type === 'PropertyDefinition') {
      this.visit(node.key, node, region);
      if (node.value) this.#initializer(node.value, node);
    } else if (region === 'initializer' && node.type === 'AssignmentPattern') {
      this.visit(node.left, node, region);
      this.#initializer(node.right, node);
    } else if (node.type === 'CallExpression' || node.type === 'NewExpression') {
      children();
      if (region !== 'foreign') this.#call(node, region);
    } else if (!hasFrame(region)) children();
    else if (loop?.type === 'ForOfStatement' && loop.await) {
      const visit = node === loop ? () => this.#forAwait(loop, region) : children;
      this.#around(node, 'try { ', ` } finally { ${frame}.resumed(); }`, visit);
    } else if (node.type === 'ForOfStatement' && node.await) this.#forAwait(node, region);
    else if (node.type === 'ForOfStatement' || (isLoop(node) && has(node, isAwait))) {
      const { body } = node as ForOfStatement;
      for (const child of childrenOf(node)) if (child !== body) this.visit(child, node, region);
      this.#turn(node as ForOfStatement, region);
    } else this.#control(node, parent, children);
  }

  #control(node: AnyNode, parent: AnyNode, children: () => void): void {
    const isCaught = parent.type === 'TryStatement' && parent.finalizer !== node;
    if (node.type === 'AwaitExpression') {
      const site = this.#site(node);
      const wait = `wait(${site}, ${isLastAwait(this.#path)}, `;
      const open = ` ${frame}.${site === null ? 'leave(' : wait}`;
      const visit = (): void => this.#around(node.argument, open, ')', children);
      this.#around(node, `${frame}.resumed(`, ')', visit);
    } else if (node.type === 'YieldExpression') {
      if (node.argument) this.#around(node.argument, ` ${frame}.leave(`, ')', children);
      else this.edits.appendLeft(node.end, ` void ${frame}.leave()`);
    } else if (node.type === 'BlockStatement' && (isCaught || parent.type === 'CatchClause')) {
      // The line is noted before a `catch` or `finally` block moves on to other lines.
      const close = ` catch (${error}) { throw ${frame}.note(${error}); } }`;
      const site = parent.type === 'CatchClause' ? this.#site(parent) : null;
      const caught = site === null ? '' : `${frame}.caught(${site}); `;
      this.#around(node, `{ ${caught}try `, close, children);
    } else children();
  }

  #function(node: AnyNode): void {
    const site = this.#site(node);
    const region = site === null ? 'foreign' : 'function';
    const body = isFunctionNode(node) ? node.body : node;
    for (const parameter of isFunctionNode(node) ? node.params : []) {
      this.visit(parameter, node, site === null ? 'foreign' : 'initializer');
    }
    if (site === null) {
      for (const child of body === node ? childrenOf(node) : [body])
        this.visit(child, node, region);
      return;
    }
    const enter = this.#enter(node, site);
    const declare = `;const ${frame} = ${enter}, ${scopeAt(++this.#depth)} = ${frame}.scope;`;
    if (body.type === 'BlockStatement' || body.type === 'StaticBlock') this.#block(body, declare);
    else {
      const open = `{ ${declare} try { ${frame}.line(${this.#site(body) ?? site}); return `;
      this.#around(body, open, ` ${endFunction} }`, () => this.visit(body, node, region));
    }
    this.#depth--;
  }

  #enter(node: AnyNode, site: number): string {
    if (!isFunctionNode(node)) return '__probe.frame()';
    const isCatch = calledName(this.#path.at(-2)) === 'catch';
    const role = isCatch ? 'catch' : node.async || node.generator ? 'async' : '';
    const values = argumentsOf(node, this.#source.code, this.edits);
    return `__probe.frame().enter(${site}, '${role}', ${values}, ${scopeAt(this.#depth)})`;
  }

  #block(body: BlockStatement | StaticBlock, declare: string): void {
    const statements = body.body.filter((statement) => !isDirective(statement));
    const [first, last] = [statements[0], statements.at(-1)];
    if (first === undefined || last === undefined) {
      this.edits.appendLeft(body.end - 1, declare);
      return;
    }
    const visit = (): void => {
      this.#path.push(body);
      for (const statement of statements) this.visit(statement, body, 'function');
      this.#path.pop();
    };
    const whole = { start: first.start, end: last.end };
    if (redeclaresFunction(statements)) this.#around(whole, declare, '', visit);
    else this.#around(whole, `${declare} try { `, ` ${endFunction}`, visit);
  }

  /** Each turn of a loop has its own scope, because it may work for another record. */
  #turn(node: ForOfStatement, region: Region): void {
    const visit = (): void => this.visit(node.body, node, region);
    const site = this.#site(node);
    if (site === null) {
      visit();
      return;
    }
    const element =
      node.type === 'ForOfStatement' && elementOf(node, this.#source.code, this.edits);
    const { name = 'undefined', prologue = '' } = element || {};
    const scope = scopeAt(++this.#depth);
    const open = `{ const ${scope} = ${frame}.turn(${site}, ${name}, ${node.await === true}); try { `;
    this.#around(node.body, open + prologue, ` } finally { ${frame}.endTurn(${scope}); } }`, visit);
    this.#depth--;
  }

  #initializer(value: AnyNode, parent: AnyNode): void {
    const visit = (): void => this.visit(value, parent, 'initializer');
    // An anonymous function or class takes its name from what it initializes.
    if (!containsCall(value) || value.type === 'ClassExpression') visit();
    else this.#around(value, '__probe.restore(__probe.current(), ', ')', visit);
  }

  #call(node: CallExpression | NewExpression, region: Region): void {
    const { callee, end } = node;
    const site = this.#site(node.type === 'NewExpression' ? node : nameOf(callee));
    if (site === null || (callee.type === 'Identifier' && callee.name === 'eval')) return;
    const argument = `...${hasFrame(region) ? frame : '__probe.frame()'}.call(${site}${kindOfCall(node, this.#path.at(-2)!)})`;
    const last = node.arguments.at(-1);
    if (last !== undefined) this.edits.appendLeft(last.end, `, ${argument}`);
    else if (callee.end === end) this.edits.appendLeft(end, `(${argument})`);
    else this.edits.appendLeft(end - 1, argument);
  }

  #forAwait(node: ForOfStatement, region: Region): void {
    const { left, right, body } = node;
    const next = `${frame}.next(${this.#site(node) ?? -1}`;
    this.visit(left, node, region);
    this.#around(right, ` ${next}, `, ')', () => this.visit(right, node, region));
    const close = ` } catch (${error}) { throw ${frame}.note(${error}); } finally { ${next}); } }`;
    this.#around(body, `{ ${frame}.resumed(); try { `, close, () => this.#turn(node, region));
  }

  #around(range: { start: number; end: number }, open: string, close: string, visit: () => void) {
    this.edits.appendRight(range.start, open);
    visit();
    this.edits.appendLeft(range.end, close);
  }

  #site({ loc }: AnyNode): number | null {
    const at = loc ? this.#source.original(loc.start.line, loc.start.column + 1) : null;
    return at && isUserFile(at.file) ? numberOf(siteAt(at.file, at.line, at.column)) : null;
  }
}

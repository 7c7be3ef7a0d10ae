/**
 * Rewrites a user file so that it reports to a probe. Each function gets a `Frame` (frame.ts):
 *
 *     async function f() { const F = __probe.frame(); try {
 *       F.at = 7; F.resumed(await F.wait(8, a.b(x, ...F.call(9))));
 *     } catch (E) { throw F.threw(E); } finally { F.leave(); } }
 *
 * The numbers stand for sites. Calls keep their shape, so `this`, optional chains and the order of
 * evaluation are unchanged. No line, stack frame or microtask turn is added.
 */
import type { AnyNode, CallExpression, ForOfStatement, NewExpression } from 'acorn';
import MagicString from 'magic-string';
import { isUserFile, siteAt } from '../source/sites.ts';
import type { Source } from '../source/source.ts';
import { childrenOf, isFunctionNode, parseTree } from '../source/syntax-tree.ts';
import { numberOf } from './frame.ts';

/**
 * `initializer`: a default parameter or class field, which runs outside any function body.
 * `foreign`: a function that the compiler or a bundler added.
 */
type Region = 'top' | 'function' | 'initializer' | 'foreign';

const frame = '__ordeal_frame';
const error = '__ordeal_error';
const declareFrame = `;const ${frame} = __probe.frame();`;
const endFunction = `} catch (${error}) { throw ${frame}.threw(${error}); } finally { ${frame}.leave(); }`;
const hasFrame = (region: Region): boolean => region === 'top' || region === 'function';
const mayThrow = /^(Expression|Return|Throw|If|Switch|While|For|ForIn|ForOf)Statement$|^VariableDe/;

export function instrumented(source: Source, format: string): Source {
  const pass = new Instrumenter(source);
  const program = parseTree(source.code, format);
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

  constructor(source: Source) {
    this.#source = source;
    this.edits = new MagicString(source.code);
  }

  visit(node: AnyNode, parent: AnyNode, region: Region): void {
    const inner = (): void => this.#visitNode(node, parent, region);
    const site = region === 'function' && isMarked(node, parent) ? this.#site(node) : null;
    if (site === null) inner();
    else if (isInList(parent)) this.#around(node, `${frame}.at = ${site}; `, '', inner);
    else this.#around(node, `{ ${frame}.at = ${site}; `, ' }', inner);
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
    else this.#control(node, parent, children);
  }

  #control(node: AnyNode, parent: AnyNode, children: () => void): void {
    const isCaught = parent.type === 'TryStatement' && parent.finalizer !== node;
    if (node.type === 'AwaitExpression') {
      const site = this.#site(node);
      const open = site === null ? ` ${frame}.leave(` : ` ${frame}.wait(${site}, `;
      const visit = (): void => this.#around(node.argument, open, ')', children);
      this.#around(node, `${frame}.resumed(`, ')', visit);
    } else if (node.type === 'YieldExpression') {
      if (node.argument) this.#around(node.argument, ` ${frame}.leave(`, ')', children);
      else this.edits.appendLeft(node.end, ` void ${frame}.leave()`);
    } else if (node.type === 'BlockStatement' && (isCaught || parent.type === 'CatchClause')) {
      // The line is noted before a `catch` or `finally` block moves on to other lines.
      const close = ` catch (${error}) { throw ${frame}.note(${error}); } }`;
      this.#around(node, '{ try ', close, children);
    } else children();
  }

  #function(node: AnyNode): void {
    const site = this.#site(node);
    const region = site === null ? 'foreign' : 'function';
    const body = isFunctionNode(node) ? node.body : node;
    for (const parameter of isFunctionNode(node) ? node.params : []) {
      this.visit(parameter, node, site === null ? 'foreign' : 'initializer');
    }
    if (body.type !== 'BlockStatement' && body.type !== 'StaticBlock') {
      const visit = (): void => this.visit(body, node, region);
      const open = `{ ${declareFrame} try { ${frame}.at = ${this.#site(body) ?? site}; return `;
      if (site === null) visit();
      else this.#around(body, open, ` ${endFunction} }`, visit);
      return;
    }
    const statements = body.body.filter((statement) => !isDirective(statement));
    const [first, last] = [statements[0], statements.at(-1)];
    if (first === undefined || last === undefined) return;
    const visit = (): void => {
      for (const statement of statements) this.visit(statement, body, region);
    };
    const whole = { start: first.start, end: last.end };
    if (site === null) visit();
    else if (redeclaresFunction(statements)) this.#around(whole, declareFrame, '', visit);
    else this.#around(whole, `${declareFrame} try { `, ` ${endFunction}`, visit);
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
    const argument = `...${hasFrame(region) ? frame : '__probe.frame()'}.call(${site})`;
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
    this.#around(body, `{ ${frame}.resumed(); try { `, close, () => this.visit(body, node, region));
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

const isDirective = (node: AnyNode): boolean => 'directive' in node && node.directive !== undefined;

const isInList = ({ type }: AnyNode): boolean =>
  /^(BlockStatement|StaticBlock|SwitchCase)$/.test(type);

/** Whether a node is a statement whose line is recorded before it runs. */
function isMarked(node: AnyNode, parent: AnyNode): boolean {
  if (!mayThrow.test(node.type) || node.type === 'VariableDeclarator') return false;
  if (parent.type === 'LabeledStatement') return false;
  return isInList(parent) || node.type !== 'VariableDeclaration';
}

const unlabeled = (node: AnyNode): AnyNode =>
  node.type === 'LabeledStatement' ? unlabeled(node.body) : node;

/** The part of a callee that names the function: in a chain over several lines, the method. */
function nameOf(callee: AnyNode): AnyNode {
  if (callee.type === 'ParenthesizedExpression') return nameOf(callee.expression);
  if (callee.type === 'SequenceExpression') return nameOf(callee.expressions.at(-1) ?? callee);
  return callee.type === 'MemberExpression' ? callee.property : callee;
}

function containsCall(node: AnyNode): boolean {
  if (node.type === 'CallExpression' || node.type === 'NewExpression') return true;
  return !isFunctionNode(node) && childrenOf(node).some(containsCall);
}

/** A body may declare a function's name twice, but the `try` block around it could not. */
function redeclaresFunction(statements: readonly AnyNode[]): boolean {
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

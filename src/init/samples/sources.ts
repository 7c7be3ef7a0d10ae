/** The syntax trees of a service. Names are resolved by spelling and nearness, not by types. */
import type { ts } from '@ts-morph/common';
import { compiler } from '../../node-runtime/typescript/compiler.ts';
import type { Schema } from './schema.ts';

export class Sources {
  readonly #declarations = new Map<string, ts.Node[]>();
  readonly #active = new Set<ts.Node>();
  #steps = 0;

  constructor(files: readonly ts.SourceFile[]) {
    for (const node of files.flatMap(descendants)) {
      const [name, value] = declaredBy(node) ?? [];
      if (!name || !value) continue;
      if (!this.#declarations.has(name)) this.#declarations.set(name, []);
      this.#declarations.get(name)!.push(value);
    }
  }

  /** The declaration or the value that `a` or `b.a` stands for. */
  resolve(
    reference: ts.Node,
    accepts: (node: ts.Node) => boolean = () => true,
  ): ts.Node | undefined {
    const [name = '', owner = ''] = reference.getText().split('.').reverse();
    const file = reference.getSourceFile();
    // `orderService.create` is likely in a file whose path has "order" and "service".
    const from = file.statements.find(
      (one) =>
        /^import|require\(/.test(one.getText()) &&
        one
          .getText()
          .split(/\W+/)
          .includes(owner || name),
    );
    const hints = `${owner} ${/['"].*/.exec(from?.getText() ?? '') ?? ''}`
      .split(/[^a-zA-Z]+|(?=[A-Z])/)
      .filter(Boolean);
    const score = (node: ts.Node): number => {
      const other = node.getSourceFile();
      if (other === file && /^(this)?$/.test(owner))
        return 100 + 1 / (2 + Math.abs(node.pos - reference.pos));
      return hints.filter((hint) => other.fileName.toLowerCase().includes(hint.toLowerCase()))
        .length;
    };
    return (this.#declarations.get(name) ?? [])
      .filter((node) => accepts(node) && !compiler().findAncestor(reference, (one) => one === node))
      .sort((a, b) => score(b) - score(a))[0];
  }

  /** Reads `node` unless it refers to itself or the outermost read has taken too many steps. */
  read(node: ts.Node | undefined, reader: (node: ts.Node) => Schema): Schema {
    if (this.#active.size === 0) this.#steps = 0;
    if (
      node === undefined ||
      this.#active.has(node) ||
      this.#active.size > 30 ||
      this.#steps++ > 2000
    )
      return {};
    this.#active.add(node);
    try {
      return reader(node);
    } finally {
      this.#active.delete(node);
    }
  }

  /** The constants that an expression stands for: one, or those of an array or an enum. */
  constants(node: ts.Node | undefined, depth = 0): (string | number)[] {
    const t = compiler();
    if (node === undefined || depth > 5) return [];
    const inner = (one: ts.Node | undefined): (string | number)[] => this.constants(one, depth + 1);
    if (t.isStringLiteralLike(node)) return [node.text];
    if (t.isNumericLiteral(node)) return [Number(node.text)];
    if (t.isArrayLiteralExpression(node)) return node.elements.slice(0, 5).flatMap(inner);
    if (t.isEnumDeclaration(node))
      return node.members.flatMap((one, at) => (one.initializer ? inner(one.initializer) : at));
    if (t.isAsExpression(node) || t.isSpreadElement(node)) return inner(node.expression);
    if (t.isCallExpression(node) && calleeOf(node) === 'values') return inner(node.arguments[0]);
    return isReference(node) ? inner(this.resolve(node)) : [];
  }
}

function declaredBy(node: ts.Node): [string, ts.Node | undefined] | undefined {
  const t = compiler();
  if (
    t.isVariableDeclaration(node) ||
    t.isPropertyAssignment(node) ||
    t.isPropertyDeclaration(node) ||
    t.isEnumMember(node)
  )
    return [nameOf(node), node.initializer];
  if (
    t.isBinaryExpression(node) &&
    t.isPropertyAccessExpression(node.left) &&
    node.operatorToken.kind === t.SyntaxKind.EqualsToken
  )
    return [nameOf(node.left), node.right];
  return t.isFunctionDeclaration(node) || t.isMethodDeclaration(node) || isType(node)
    ? [nameOf(node), node]
    : undefined;
}

export function isType(node: ts.Node): boolean {
  const t = compiler();
  return (
    t.isClassDeclaration(node) ||
    t.isInterfaceDeclaration(node) ||
    t.isTypeAliasDeclaration(node) ||
    t.isEnumDeclaration(node)
  );
}

export function descendants(root: ts.Node): ts.Node[] {
  const nodes = [root];
  for (const node of nodes) node.forEachChild((child) => void nodes.push(child));
  return nodes;
}

export const isReference = (node: ts.Node): boolean =>
  compiler().isIdentifier(node) || compiler().isPropertyAccessExpression(node);

export const nameOf = (node: ts.Node): string =>
  (node as { name?: { text?: string } }).name?.text ?? '';

/** `b` for `b()` and for `a.b()`. */
export const calleeOf = ({ expression }: ts.CallExpression): string =>
  compiler().isIdentifier(expression) ? expression.text : nameOf(expression);

export function decoratorsOf(node: ts.Node): ts.CallExpression[] {
  const t = compiler();
  const all = (t.canHaveDecorators(node) && t.getDecorators(node)) || [];
  return all.map((one) => one.expression).filter(t.isCallExpression);
}

/** The value of a property of an object literal. */
export function propertyOf(node: ts.Node | undefined, name: string): ts.Node | undefined {
  const t = compiler();
  const found =
    node && t.isObjectLiteralExpression(node)
      ? node.properties.find((one) => nameOf(one) === name)
      : undefined;
  if (found && t.isShorthandPropertyAssignment(found)) return found.name;
  return found && t.isPropertyAssignment(found) ? found.initializer : found;
}

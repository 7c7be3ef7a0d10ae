/**
 * Describes the public types of a checkout as plain data, which `shape-changes.ts` compares.
 *
 * A type parameter counts as its constraint. Only the name is kept of a library's type. A class
 * that no entry point exports is not described, and neither is a generic conditional type.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import {
  type Checker,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
  type TypeReference,
} from 'typescript/sync';

/** The alternatives of a type: names such as `string` or `"pass"`, and indices of shapes. */
export type Union = (string | number)[];

export interface Shape {
  /** `object`, `class`, `signature`, `tuple`, or a container such as `Promise`. */
  readonly kind: string;
  /** By the step in a path, such as `.name`, `[]`, `(argument 1)` or `()` for a result. */
  readonly parts: Record<string, Union>;
  readonly optional: string[];
}

/** The parts of shape 0 are the exports. */
export type Shapes = Shape[];

const fileName = 'shapes.json.br';
const containers = /^(Readonly)?(Array|Map|Set)$|^Promise|Itera(ble|tor)$|Generator$/;
const mostShapes = 50_000;

export const readShapes = (folder: string): Shapes =>
  JSON.parse(brotliDecompressSync(readFileSync(join(folder, fileName))).toString());

export const writeShapes = (folder: string, shapes: Shapes): void =>
  writeFileSync(join(folder, fileName), brotliCompressSync(JSON.stringify(shapes)));

export function shapesOf(checker: Checker, exports: ReadonlyMap<string, Type[]>): Shapes {
  const shapes: Shapes = [];
  const unions = new Map<number, Union>();
  const exported = new Set([...exports.values()].flat().map((type) => type.getSymbol()?.id));
  const pending: (() => void)[] = [];

  function add(kind: string, fill: (shape: Shape) => void): number {
    const shape: Shape = { kind, parts: {}, optional: [] };
    pending.push(() => fill(shape));
    return shapes.push(shape) - 1;
  }

  function unionOf(type: Type | undefined): Union {
    if (type === undefined) return ['unknown'];
    if (!unions.has(type.id)) unions.set(type.id, alternativesOf(type));
    return unions.get(type.id)!;
  }

  function alternativesOf(type: Type): Union {
    if (type.flags & TypeFlags.Never) return [];
    if (type.isUnionType()) return type.getTypes().flatMap(unionOf);
    if (type.isTypeParameter() || type.isIndexedAccessType() || type.isIndexType())
      return unionOf(checker.getBaseConstraintOfType(type));
    if (type.isConditionalType()) return ['conditional'];
    if (!type.isObjectType() && !type.isIntersectionType()) return [checker.typeToString(type)];
    const primitive = type.isIntersectionType() && type.getTypes().find(isPrimitive);
    if (primitive) return unionOf(primitive);
    if (checker.isTupleType(type)) return [add('tuple', (shape) => fillElements(shape, type))];
    const { id, name = '', flags = 0, declarations = [] } = type.getSymbol() ?? {};
    if (type.isTypeReference() && containers.test(name))
      return [add(name, (shape) => fillElements(shape, type))];
    const isClass = flags & SymbolFlags.Class;
    if (isClass && !exported.has(id)) return ['instance'];
    if (flags & SymbolFlags.Interface && isForeign(declarations)) return [name];
    if (isClass && type.isTypeReference()) return [add('class', (shape) => fillClass(shape, type))];
    return [add('object', (shape) => fillMembers(shape, type))];
  }

  /** Uses the declared members, because each generic method would instantiate the class again. */
  function fillClass(shape: Shape, type: TypeReference): void {
    fillElements(shape, type);
    fillMembers(shape, type.getTarget());
  }

  function fillElements({ parts }: Shape, type: Type): void {
    for (const [at, element] of checker.getTypeArguments(type as TypeReference).entries())
      parts[`[${at || ''}]`] = unionOf(element);
  }

  function fillMembers({ parts, optional }: Shape, type: Type): void {
    const members = checker
      .getPropertiesOfType(type)
      .filter(({ name, declarations }) => !/[#@]/.test(name) && !isForeign(declarations));
    const types = members.length === 0 ? [] : checker.getTypeOfSymbol(members);
    for (const [at, { name, flags }] of members.entries()) {
      parts[`.${name}`] = unionOf(types[at]);
      if (flags & SymbolFlags.Optional) optional.push(`.${name}`);
    }
    for (const { valueType } of checker.getIndexInfosOfType(type)) {
      parts['[]'] = unionOf(valueType);
      optional.push('[]');
    }
    const overloads = [SignatureKind.Call, SignatureKind.Construct]
      .flatMap((kind) => checker.getSignaturesOfType(type, kind))
      .map((signature) => add('signature', (shape) => fillSignature(shape, signature)));
    if (overloads.length > 0) parts[''] = overloads;
  }

  function fillSignature({ parts, optional }: Shape, signature: Signature): void {
    parts['()'] = unionOf(checker.getReturnTypeOfSignature(signature));
    for (const [at, parameter] of signature.getParameters().entries()) {
      const step = `(argument ${at + 1})`;
      parts[step] = unionOf(checker.getTypeOfSymbol(parameter));
      const node = parameter.declarations[0]?.resolve();
      if (node?.questionToken || node?.initializer || node?.dotDotDotToken) optional.push(step);
      if (node?.initializer) parts[step] = [...parts[step], 'undefined'];
    }
  }

  add('package', ({ parts }) => {
    for (const [name, types] of exports) parts[name] = types.flatMap(unionOf);
  });
  for (const fill of pending) {
    if (shapes.length > mostShapes) throw new Error('a generic public type expands without end');
    fill();
  }
  return shapes;
}

const isPrimitive = ({ flags }: Type): boolean =>
  (flags & (TypeFlags.StringLike | TypeFlags.NumberLike)) !== 0;

const isForeign = (declarations: readonly { path: string }[]): boolean =>
  declarations[0]?.path.includes('/node_modules/') === true;

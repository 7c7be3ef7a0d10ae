/**
 * Translates an init script for mongosh into commands. It does not run the script, which could
 * reach the real machine: it knows literals, variables and the usual calls, and rejects the rest.
 */
import { type AnyNode, parse } from 'acorn';
import { Decimal128, Int32, Long, ObjectId, UUID } from 'bson';
import { wallEpochMs } from '../../sim/clock.ts';
import type { InitStep } from '../sql/server-options.ts';
import type { Document } from './wire.ts';

/** A database, or one of its collections. */
class Handle {
  readonly database: string | null;
  readonly collection: string | undefined;

  constructor(database: string | null, collection?: string) {
    this.database = database;
    this.collection = collection;
  }
}

const dateOf = (given: string | number = wallEpochMs): Date => new Date(given);
const functions = new Map<string, (given: never) => unknown>(
  Object.entries({
    Date: dateOf,
    ISODate: dateOf,
    ObjectId: (hex?: string) => hex && new ObjectId(hex),
    UUID: (text: string) => new UUID(text ?? ''),
    NumberInt: (given: string) => new Int32(given),
    NumberLong: (given: string) => Long.fromString(String(given)),
    NumberDecimal: (given: string) => Decimal128.fromString(String(given)),
  }),
);
/** Every user is accepted, and the replica set exists. */
const withoutEffect =
  /^(print(json)?|sleep|console\.\w+|rs\.\w+|.*\.(createUser|createRole|auth|grantRolesToUser))$/s;

const indexOf = (key: Document, options: Document = {}): Document => ({
  key,
  name: Object.entries(key).flat().join('_'),
  ...options,
});
const withId = ({ _id, ...rest }: Document): Document =>
  _id === undefined ? rest : { _id, ...rest };
const methods = new Map<string, (collection: string, ...values: never[]) => Document>(
  Object.entries({
    insertOne: (insert: string, one: Document) => ({ insert, documents: [withId(one)] }),
    insertMany: (insert: string, all: Document[]) => ({ insert, documents: all.map(withId) }),
    insert: (insert: string, given: Document) => ({
      insert,
      documents: [given].flat().map(withId),
    }),
    createIndex: (createIndexes: string, key: Document, options?: Document) => ({
      createIndexes,
      indexes: [indexOf(key, options)],
    }),
  }),
);

/** Throws an Error that names the line. */
export function commandsOf(script: string, name: string): InitStep<Document>[] {
  const steps: InitStep<Document>[] = [];
  const variables = new Map<string, unknown>([['db', new Handle(null)]]);
  const source = script.replace(/^[ \t]*use ([\w-]+);?/gm, "use('$1');");
  const textOf = ({ start, end }: AnyNode): string => source.slice(start, end);
  const refuse = (node: AnyNode): never => {
    throw new Error(
      `line ${node.loc!.start.line}: ${textOf(node).slice(0, 60)} is not supported: use literals with createCollection, createIndex and insertMany`,
    );
  };

  function call(node: AnyNode & { callee: AnyNode; arguments: AnyNode[] }): unknown {
    const { callee } = node;
    if (withoutEffect.test(textOf(callee))) return undefined;
    // biome-ignore lint/suspicious/noExplicitAny: the server validates them
    const [first, ...rest]: any[] = node.arguments.map(evaluate);
    if (textOf(callee) === 'use') return variables.set('db', new Handle(first));
    if (callee.type !== 'MemberExpression')
      return (functions.get(textOf(callee)) ?? refuse(node))(first as never);
    const [target, method] = [evaluate(callee.object), textOf(callee.property)];
    if (!(target instanceof Handle)) return refuse(node);
    const { database, collection } = target;
    if (method === 'getSiblingDB') return new Handle(first);
    if (method === 'getCollection') return new Handle(database, first);
    const command =
      method === 'createCollection'
        ? { create: first, ...rest[0] }
        : (methods.get(method) ?? refuse(node))(
            collection ?? refuse(node),
            ...([first, ...rest] as never[]),
          );
    return steps.push({ place: `${name}, line ${node.loc!.start.line}`, database, command });
  }

  function evaluate(node: AnyNode): unknown {
    switch (node.type) {
      case 'Literal':
        return node.value;
      case 'Identifier':
        return variables.has(node.name) ? variables.get(node.name) : refuse(node);
      case 'ArrayExpression':
        return node.elements.map((one) => one && evaluate(one));
      case 'ObjectExpression':
        return Object.fromEntries(
          node.properties.map((one) => {
            if (one.type !== 'Property' || one.computed) return refuse(one);
            return [
              one.key.type === 'Identifier' ? one.key.name : evaluate(one.key),
              evaluate(one.value),
            ];
          }),
        );
      case 'UnaryExpression':
        return node.operator === '-' ? -Number(evaluate(node.argument)) : refuse(node);
      case 'MemberExpression': {
        const target = evaluate(node.object);
        const key = node.computed ? String(evaluate(node.property)) : textOf(node.property);
        return target instanceof Handle ? new Handle(target.database, key) : refuse(node);
      }
      case 'CallExpression':
      case 'NewExpression':
        return call(node);
      case 'AssignmentExpression':
        if (node.left.type !== 'Identifier' || node.operator !== '=') return refuse(node);
        return variables.set(node.left.name, evaluate(node.right));
      case 'VariableDeclaration':
        return node.declarations.map(({ id, init }) =>
          variables.set(textOf(id), init && evaluate(init)),
        );
      case 'ExpressionStatement':
        return evaluate(node.expression);
      case 'EmptyStatement':
        return undefined;
      default:
        return refuse(node);
    }
  }

  for (const node of parse(source, { ecmaVersion: 'latest', locations: true }).body) evaluate(node);
  return steps;
}

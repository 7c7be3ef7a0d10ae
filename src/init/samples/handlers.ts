/** The routes, record handlers and DTOs of one source file. */
import { basename } from 'node:path';
import type { ts } from '@ts-morph/common';
import { compiler } from '../../node-runtime/typescript/compiler.ts';
import { fields, string } from '../read/repository.ts';
import { validatorSchema } from './declared.ts';
import type { Findings, Request } from './sample.ts';
import { exampleOf, joined, objectOf, type Schema } from './schema.ts';
import {
  calleeOf,
  decoratorsOf,
  descendants,
  isReference,
  isType,
  nameOf,
  propertyOf,
  type Sources,
} from './sources.ts';
import { bindingSchema, parameterSchema, usageSchema } from './usage.ts';

const withBody = /^(post|put|patch)$/i;
const shapeName = /(dto|schema|event|payload|message|input|request|command)$/i;

export function readHandlers(sources: Sources, file: ts.SourceFile): Findings {
  const t = compiler();
  const found: Findings = { requests: [], shapes: [] };
  const nodes = descendants(file);
  const calls = nodes.filter(t.isCallExpression);
  for (const method of nodes.filter(t.isMethodDeclaration)) addDecorated(sources, method, found);
  for (const call of calls) {
    found.requests.push(...routeOf(sources, call));
    if (!parsesRecord(call)) continue;
    const topics = calls
      .filter((one) => calleeOf(one) === 'subscribe')
      .flatMap(({ arguments: [options] }) =>
        sources.constants(propertyOf(options, 'topic') ?? propertyOf(options, 'topics')),
      );
    const body = exampleOf(usageSchema(sources, call));
    for (const name of topics.length > 0 ? topics : [basename(file.fileName)])
      found.shapes.push({ name: String(name), body, isRecord: true });
  }
  for (const node of nodes.filter((one) => shapeName.test(nameOf(one)))) {
    const value =
      t.isVariableDeclaration(node) && /schema$|^[A-Z]/i.test(nameOf(node))
        ? node.initializer
        : undefined;
    if (isType(node) || (value && t.isCallExpression(value)))
      found.shapes.push({
        name: nameOf(node),
        body: exampleOf(validatorSchema(sources, value ?? node)),
      });
  }
  return found;
}

/** `JSON.parse` in a function that reads the `value` of a message. */
function parsesRecord(call: ts.CallExpression): boolean {
  if (call.expression.getText() !== 'JSON.parse') return false;
  const around = compiler().findAncestor(call, compiler().isFunctionLike) ?? call;
  return /\.value\b|\bvalue[?!]?\.toString/.test(around.getText());
}

/** A method of a NestJS controller. */
function addDecorated(sources: Sources, method: ts.MethodDeclaration, found: Findings): void {
  const decorator = (node: ts.Node, name: RegExp): ts.CallExpression | undefined =>
    decoratorsOf(node).find((one) => name.test(calleeOf(one)));
  const textOf = (call: ts.CallExpression | undefined): string =>
    string(sources.constants(propertyOf(call?.arguments[0], 'path') ?? call?.arguments[0])[0]);
  const route = decorator(method, withBody);
  const pattern = decorator(method, /^(Message|Event)Pattern$/);
  if (!route && !pattern) return;
  const parts = method.parameters.flatMap<Schema>((parameter) => {
    const marked = decorator(parameter, /^(Body|Payload)$/);
    if (!marked) return [];
    const schema = bindingSchema(sources, parameter);
    return textOf(marked) ? objectOf([[textOf(marked), schema]]) : schema;
  });
  if (route) {
    const path = `/${textOf(decorator(method.parent, /Controller$/))}/${textOf(route)}`;
    found.requests.push({ method: calleeOf(route), path, body: exampleOf(joined(parts)) });
  } else {
    const body = exampleOf(parts.length > 0 ? joined(parts) : parameterSchema(sources, method, 0));
    found.shapes.push({ name: textOf(pattern) || nameOf(method), body, isRecord: true });
  }
}

/** `app.post(path, ...)`, `router.route(path).post(...)` or `app.route({ method, url, ... })`. */
function routeOf(sources: Sources, call: ts.CallExpression): Request[] {
  const [first] = call.arguments;
  const text = (node: ts.Node | undefined): string => string(sources.constants(node)[0]);
  const method = calleeOf(call) === 'route' ? text(propertyOf(first, 'method')) : calleeOf(call);
  if (!withBody.test(method) || compiler().isDecorator(call.parent)) return [];
  const chained = descendants(call.expression)
    .filter(compiler().isCallExpression)
    .find((one) => calleeOf(one) === 'route');
  const path = text(propertyOf(first, 'url') ?? chained?.arguments[0] ?? first);
  if (!path.startsWith('/')) return [];
  const validated = call.arguments.map((one) => middlewareSchema(sources, one));
  const read = call.arguments.flatMap((one) => {
    const context = parameterSchema(sources, propertyOf(one, 'handler') ?? one, 0);
    return [context, part(context, 'request'), part(context, 'req')].map((request) =>
      part(request, 'body'),
    );
  });
  return [{ method, path, body: exampleOf(joined([...validated, ...read])) }];
}

const part = (schema: Schema, name: string): Schema => fields(fields(schema.properties)[name]);

/** `validate(schema)`, Fastify's `{ schema: { body } }` or express-validator's `body('name')`. */
function middlewareSchema(sources: Sources, argument: ts.Node): Schema {
  const t = compiler();
  const node = (isReference(argument) && sources.resolve(argument)) || argument;
  if (t.isArrayLiteralExpression(node))
    return sources.read(node, () =>
      joined(node.elements.map((one) => middlewareSchema(sources, one))),
    );
  if (!t.isCallExpression(node))
    return part(validatorSchema(sources, propertyOf(node, 'schema')), 'body');
  const field = /^(?:body|check)\(\s*['"](\w+)['"]/.exec(node.getText())?.[1];
  if (field !== undefined) return objectOf([[field, validatorSchema(sources, node)]]);
  if (!/valid|celebrate/i.test(calleeOf(node))) return {};
  const schema = joined(node.arguments.map((one) => validatorSchema(sources, one)));
  return part(schema, 'body').properties ? part(schema, 'body') : schema;
}

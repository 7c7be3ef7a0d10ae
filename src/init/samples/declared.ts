/** The schema that code declares: a type, a DTO class, or a zod, Joi, Yup or TypeBox value. */
import type { ts } from '@ts-morph/common';
import { compiler } from '../../node-runtime/typescript/compiler.ts';
import { fields } from '../read/repository.ts';
import { joined, objectOf, type Schema } from './schema.ts';
import {
  calleeOf,
  decoratorsOf,
  isReference,
  isType,
  nameOf,
  propertyOf,
  type Sources,
} from './sources.ts';
import { formats } from './values.ts';

export function typeSchema(sources: Sources, type: ts.Node | undefined): Schema {
  const t = compiler();
  const inner = (one: ts.Node | undefined): Schema => typeSchema(sources, one);
  return sources.read(type, (node) => {
    if (
      t.isTypeAliasDeclaration(node) ||
      t.isParenthesizedTypeNode(node) ||
      t.isTypeOperatorNode(node)
    )
      return inner(node.type);
    if (t.isArrayTypeNode(node)) return { type: 'array', items: inner(node.elementType) };
    if (t.isUnionTypeNode(node)) return inner(node.types[0]);
    if (t.isIntersectionTypeNode(node)) return joined(node.types.map(inner));
    if (t.isLiteralTypeNode(node)) return { enum: sources.constants(node.literal) };
    if (t.isEnumDeclaration(node)) return { enum: sources.constants(node) };
    if (t.isTypeQueryNode(node)) return validatorSchema(sources, node.exprName);
    if (t.isTypeLiteralNode(node)) return membersSchema(sources, node.members);
    if (t.isClassDeclaration(node) || t.isInterfaceDeclaration(node)) {
      const bases = (node.heritageClauses ?? []).flatMap(({ types }) =>
        types.map((one) => inner(one.expression)),
      );
      return joined([membersSchema(sources, node.members), ...bases]);
    }
    // A base class such as `PartialType(Dto)`.
    if (t.isCallExpression(node))
      return narrowed(
        calleeOf(node),
        validatorSchema(sources, node.arguments[0]),
        node.arguments[1],
      );
    const name = t.isTypeReferenceNode(node) ? node.typeName : node;
    const [first, second] = (t.isTypeReferenceNode(node) && node.typeArguments) || [];
    const text = name.getText();
    if (/^(string|number|boolean|object)$/i.test(text)) return { type: text.toLowerCase() };
    if (/^(Readonly)?Array$/.test(text)) return { type: 'array', items: inner(first) };
    if (text === 'Date') return { type: 'string', format: 'datetime' };
    if (text === 'Record') return { type: 'object' };
    if (/^(Partial|Required|Readonly|Pick|Omit|Static|z\.\w+)$/.test(text))
      return narrowed(text, inner(first), second);
    return inner(sources.resolve(name, isType));
  });
}

function narrowed(helper: string, schema: Schema, keys: ts.Node | undefined): Schema {
  if (!/^(pick|omit)/i.test(helper)) return schema;
  const named = keys?.getText().split(/\W+/) ?? [];
  const all = Object.entries(fields(schema.properties)) as [string, Schema][];
  return objectOf(all.filter(([key]) => named.includes(key) === /^pick/i.test(helper)));
}

function membersSchema(sources: Sources, members: readonly ts.Node[]): Schema {
  const t = compiler();
  const properties = members
    .flatMap((one): readonly ts.Node[] =>
      t.isConstructorDeclaration(one) ? one.parameters.filter(({ modifiers }) => modifiers) : [one],
    )
    .filter(
      (one) => t.isPropertyDeclaration(one) || t.isPropertySignature(one) || t.isParameter(one),
    );
  return objectOf(
    properties.map((member) => {
      const decorators = decoratorsOf(member);
      const rules = (isEach: boolean): Schema[] =>
        decorators
          .filter((one) => /\beach: *true/.test(one.getText()) === isEach)
          .map((one) => ruleOf(sources, one));
      // A validator rejects a missing value whatever the type says.
      const optional =
        member.questionToken && !decorators.some((one) => calleeOf(one).startsWith('Is'))
          ? true
          : undefined;
      return [
        nameOf(member),
        joined([
          ...rules(false),
          { optional, items: joined(rules(true)) },
          typeSchema(sources, member.type),
        ]),
      ];
    }),
  );
}

/** One decorator such as `@IsEmail()`, or one call of a chain such as `.email()`. */
function ruleOf(sources: Sources, call: ts.CallExpression): Schema {
  const name = calleeOf(call)
    .replace(/^[iI]s(?=[A-Z])/, '')
    .toLowerCase();
  const [argument] = call.arguments;
  const [first, second] = call.arguments.map((one) => sources.constants(one)[0]);
  const option = (key: string): unknown => sources.constants(propertyOf(argument, key))[0];
  if (/^(date|datestring|isodate|iso8601)$/.test(name)) return { format: 'datetime' };
  if (/phone/.test(name)) return { format: 'phone' };
  if (Object.hasOwn(formats, name)) return { format: name };
  if (/^(string|boolean)$/.test(name)) return { type: name };
  if (/^(number|numeric|int|integer|float)$/.test(name))
    return { type: 'number', minimum: option('min'), maximum: option('max') };
  if (/^(numberstring|decimal)$/.test(name)) return { example: '10' };
  if (/^(enum|nativeenum|in|valid|oneof|literal|equals)$/.test(name)) return { const: first };
  if (/^(optional|nullish|primarygeneratedcolumn|\w+datecolumn)$/.test(name))
    return { optional: true };
  if (/^(min|gte|minlength|arrayminsize)$/.test(name))
    return { minimum: first, minLength: first, minItems: first };
  if (/^(max|lte|maxlength)$/.test(name)) return { maximum: first, maxLength: first };
  if (/^(gt|greater)$/.test(name)) return { exclusiveMinimum: first };
  if (name === 'length')
    return { minLength: first ?? option('min'), maxLength: second ?? first ?? option('max') };
  if (/^(array|items|of)$/.test(name))
    return {
      type: 'array',
      items: argument && isOptions(argument) ? {} : validatorSchema(sources, argument),
    };
  if (/^(object|strictobject|record|keys|shape|extend|merge)$/.test(name))
    return { ...validatorSchema(sources, argument), type: 'object' };
  return {};
}

const isOptions = (node: ts.Node): boolean =>
  ['min', 'message'].some((key) => propertyOf(node, key));

export function validatorSchema(sources: Sources, value: ts.Node | undefined): Schema {
  const t = compiler();
  const inner = (one: ts.Node | undefined): Schema => validatorSchema(sources, one);
  if (value !== undefined && isType(value)) return typeSchema(sources, value);
  return sources.read(value, (node) => {
    if (isReference(node)) return inner(sources.resolve(node));
    if (t.isAsExpression(node)) return inner(node.expression);
    if (t.isObjectLiteralExpression(node)) {
      const members = node.properties
        .map(nameOf)
        .filter(Boolean)
        .map((key) => [key, propertyOf(node, key)] as const);
      const isJsonSchema = sources.constants(propertyOf(node, 'type')).length > 0;
      if (!isJsonSchema) return objectOf(members.map(([key, one]) => [key, inner(one)]));
      return {
        ...Object.fromEntries(members.map(([key, one]) => [key, sources.constants(one)[0]])),
        properties: inner(propertyOf(node, 'properties')).properties,
        items: inner(propertyOf(node, 'items')),
      };
    }
    if (!t.isCallExpression(node)) return {};
    const before = t.isPropertyAccessExpression(node.expression)
      ? inner(node.expression.expression)
      : {};
    if (calleeOf(node) === 'array' && before.type) return { type: 'array', items: before };
    return narrowed(calleeOf(node), joined([before, ruleOf(sources, node)]), node.arguments[0]);
  });
}

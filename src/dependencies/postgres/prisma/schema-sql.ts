/**
 * Translates a Prisma schema to the tables that `prisma db push` would create. Prisma's own schema
 * engine is asynchronous, and each version reads only the schemas of its own major version.
 */
import { columnOf } from './columns.ts';
import {
  columnName,
  constraintName,
  literal,
  nameOf,
  qualified,
  quoted,
  schemaOf,
} from './names.ts';
import { type Block, firstArgument, namesOf, type Value } from './parse.ts';
import { foreignKey, joinTable, type Relation } from './relations.ts';

const knownAttributes = /^@@(id|unique|index|map|schema|ignore)$/;
const suffixes: Readonly<Record<string, string>> = { id: 'pkey', unique: 'key', index: 'idx' };

/** Throws an Error that names what it cannot translate. */
export function sqlOfSchema(blocks: readonly Block[]): string {
  const ofKind = (kind: string): Block[] => blocks.filter((one) => one.kind === kind);
  const other = blocks.find(({ kind }) => !/^(model|enum|datasource|generator)$/.test(kind));
  if (other !== undefined)
    throw new Error(`cannot translate ${other.kind} ${other.name}: give the SQL of the schema`);
  const setting = (name: string): Value | undefined =>
    ofKind('datasource')[0]?.fields.find((one) => one.name === name)?.type;
  const provider = setting('provider')?.text ?? 'postgresql';
  if (!/^postgres(ql)?$/.test(provider))
    throw new Error(`the provider is "${provider}", not "postgresql"`);
  const [models, enums] = [ofKind('model'), ofKind('enum')];
  const hasKeys = setting('relationMode')?.text !== 'prisma';
  const relations = models.flatMap((model) =>
    model.fields.flatMap((field): Relation[] => {
      const target = models.find(({ name }) => name === field.type?.text);
      return target === undefined ? [] : [{ model, field, target }];
    }),
  );
  const table = (model: Block): string => {
    const columns = model.fields
      .filter((field) => !relations.some((one) => one.field === field))
      .map((field) => within(`${model.name}.${field.name}`, () => columnOf(field, enums)));
    return `create table ${qualified(model)} (${columns.join(', ')})`;
  };
  return [
    ...[...new Set(blocks.flatMap((one) => schemaOf(one) ?? []))].map(
      (name) => `create schema if not exists ${quoted(name)}`,
    ),
    ...(setting('extensions')?.items ?? []).map(
      ({ text, named }) => `create extension if not exists ${quoted(named.map?.text ?? text)}`,
    ),
    ...enums.map(
      (one) => `create type ${qualified(one)} as enum (${one.fields.map(nameOf).map(literal)})`,
    ),
    ...models.flatMap((model) => [table(model), ...within(model.name, () => indexesOf(model))]),
    ...relations.flatMap((one) =>
      within(`${one.model.name}.${one.field.name}`, () => [
        ...(hasKeys ? foreignKey(one) : []),
        ...joinTable(one, enums, hasKeys),
      ]),
    ),
  ]
    .map((statement) => `${statement};\n`)
    .join('');
}

/** With the primary key. Sort orders, methods and operator classes only affect speed. */
function indexesOf(model: Block): string[] {
  const unknown = model.attributes.find(({ text }) => !knownAttributes.test(text));
  if (unknown !== undefined) throw new Error(`cannot translate ${unknown.text}`);
  const index = ({ text, named }: Value, fields: readonly string[]): string[] => {
    const kind = text.replace(/^@+/, '');
    if (!Object.hasOwn(suffixes, kind)) return [];
    if (named.where !== undefined) throw new Error(`cannot translate ${text}(where: …)`);
    // A B-tree cannot take the place of an index of another type.
    if (named.type !== undefined && named.type.text !== 'BTree') return [];
    const columns = fields.map((name) => columnName(model, name));
    const usual = constraintName(
      [nameOf(model), ...(kind === 'id' ? [] : columns)],
      suffixes[kind]!,
    );
    const name = quoted((named.map ?? (kind === 'index' ? named.name : undefined))?.text ?? usual);
    const [on, list] = [qualified(model), columns.map(quoted)];
    return kind === 'id'
      ? [`alter table ${on} add constraint ${name} primary key (${list})`]
      : [`create ${kind === 'unique' ? 'unique ' : ''}index ${name} on ${on} (${list})`];
  };
  return [
    ...model.fields.flatMap(({ name, attributes }) =>
      attributes.flatMap((one) => index(one, [name])),
    ),
    ...model.attributes.flatMap((one) => index(one, namesOf(firstArgument(one, 'fields')))),
  ];
}

export function within<T>(place: string, translate: () => T): T {
  try {
    return translate();
  } catch (cause) {
    throw new Error(`${place}: ${(cause as Error).message}`, { cause });
  }
}

/** The names that Prisma Migrate gives to things in the database. */
import { attributeOf, type Block, type Field, firstArgument } from './parse.ts';

const longestName = 63;

export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
export const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;

export const nameOf = (owner: Block | Field): string =>
  firstArgument(attributeOf(owner, '@@map') ?? attributeOf(owner, '@map'), 'name')?.text ??
  owner.name;

export const schemaOf = (block: Block): string | undefined =>
  attributeOf(block, '@@schema')?.items[0]?.text;

/** `name` in the schema of the block, quoted. */
export function qualified(block: Block, name = nameOf(block)): string {
  const schema = schemaOf(block);
  return schema === undefined ? quoted(name) : `${quoted(schema)}.${quoted(name)}`;
}

/** Throws an Error if the model or enum has no such field. */
export function columnName(block: Block, field: string): string {
  const found = block.fields.find(({ name }) => name === field);
  if (found === undefined) throw new Error(`${block.name} has no field ${field}`);
  return nameOf(found);
}

export const constraintName = (parts: readonly string[], suffix: string): string =>
  `${parts.join('_').slice(0, longestName - suffix.length - 1)}_${suffix}`;

/** The column of a scalar field. */
import { columnName, literal, nameOf, qualified, quoted } from './names.ts';
import { attributeOf, type Block, type Field, firstArgument, type Value } from './parse.ts';

const scalarTypes = new Map([
  ['String', 'text'],
  ['Boolean', 'boolean'],
  ['Int', 'integer'],
  ['BigInt', 'bigint'],
  ['Float', 'double precision'],
  ['Decimal', 'decimal(65,30)'],
  ['DateTime', 'timestamp(3)'],
  ['Json', 'jsonb'],
  ['Bytes', 'bytea'],
]);
const serialTypes = new Map([
  ['smallint', 'smallserial'],
  ['integer', 'serial'],
  ['bigint', 'bigserial'],
]);
const knownAttributes = /^@(id|unique|default|map|updatedAt|ignore|\w+\.\w+)$/;
/** The query engine computes these. */
const clientDefaults = ['uuid', 'cuid', 'ulid', 'nanoid'];

/** Throws an Error for what it cannot translate. */
export function columnOf(field: Field, enums: readonly Block[]): string {
  const unknown = field.attributes.find(({ text }) => !knownAttributes.test(text));
  if (unknown !== undefined) throw new Error(`cannot translate ${unknown.text}`);
  const type = typeOf(field, enums) + (field.arity === 'list' ? '[]' : '');
  const given = firstArgument(attributeOf(field, '@default'), 'value');
  const isSerial = given?.is === 'call' && given.text === 'autoincrement' && serialTypes.has(type);
  const initial = given && !isSerial ? defaultOf(given, field, enums) : undefined;
  return [
    `${quoted(nameOf(field))} ${isSerial ? serialTypes.get(type) : type}`,
    ...(field.arity === 'required' ? ['not null'] : []),
    ...(initial === undefined
      ? []
      : [`default ${initial}${field.arity === 'list' ? `::${type}` : ''}`]),
  ].join(' ');
}

/** The type of one value. */
export function typeOf({ type, attributes }: Field, enums: readonly Block[]): string {
  const native = attributes.find(({ text }) => text.includes('.'));
  if (native !== undefined) {
    const name = native.text
      .split('.')[1]!
      .toLowerCase()
      .replace(/^double/, 'double ');
    const sizes = native.items.map(({ text }) => text).join(',');
    return sizes === '' ? name : `${name}(${sizes})`;
  }
  if (type?.text === 'Unsupported' && type.items[0]) return type.items[0].text;
  const declared = enums.find(({ name }) => name === type?.text);
  const found = declared ? qualified(declared) : scalarTypes.get(type?.text ?? '');
  if (found === undefined) throw new Error(`cannot translate the type ${type?.text ?? '(none)'}`);
  return found;
}

function defaultOf(value: Value, field: Field, enums: readonly Block[]): string | undefined {
  const { is, text, items } = value;
  if (is === 'list') return `array[${items.map((one) => defaultOf(one, field, enums))}]`;
  if (is === 'string')
    return field.type?.text === 'Bytes' ? `decode(${literal(text)}, 'base64')` : literal(text);
  if (is === 'word') {
    const declared = enums.find(({ name }) => name === field.type?.text);
    return declared ? literal(columnName(declared, text)) : text;
  }
  if (text === 'now') return 'current_timestamp';
  if (text === 'dbgenerated') return items[0]?.text || undefined;
  if (clientDefaults.includes(text)) return undefined;
  throw new Error(`cannot translate @default(${text}())`);
}

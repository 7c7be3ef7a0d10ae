/** Makes a value from a JSON Schema or an Avro schema. */
import { type Fields, fields, isFields, list, string } from '../read/repository.ts';
import { formats, valueFor } from './values.ts';

type Schema = Fields;

/** Follows a `$ref` within `document`. */
export function referenced(value: unknown, document: unknown): Fields {
  const { $ref } = fields(value);
  if (typeof $ref !== 'string') return fields(value);
  return fields(
    $ref
      .split('/')
      .slice(1)
      .reduce((at, key) => fields(at)[key], document),
  );
}

/** Leaves out a property that is `readOnly`, unless all are. */
export function exampleOf(root: unknown, document: unknown = root): unknown {
  let steps = 2000;
  const example = (given: unknown, name: string, above: readonly Schema[]): unknown => {
    const schema = isFields(given) ? referenced(given, document) : { type: given };
    if (steps-- < 0 || above.length > 10 || above.includes(schema)) return undefined;
    const inner = (one: unknown, key: string = name): unknown =>
      example(one, key, [...above, schema]);
    const stated =
      schema.example ??
      list(schema.examples)[0] ??
      schema.const ??
      list(schema.enum ?? schema.symbols)[0];
    if (stated !== undefined) return stated;
    const [choice] = list(schema.oneOf ?? schema.anyOf);
    if (choice !== undefined) return inner(choice);
    if (schema.allOf)
      return list(schema.allOf)
        .map((one) => inner(one))
        .reduce((a, b) => (isFields(b) ? { ...fields(a), ...b } : b), undefined);
    const type = list(schema.type).find((one) => one !== 'null') ?? (schema.properties && 'object');
    if (isFields(type)) return inner(type);
    const guess = valueFor(name);
    if (type === 'array') {
      const isUnknown = JSON.stringify(schema.items ?? {}) === '{}';
      const item =
        isUnknown && Array.isArray(guess) ? guess[0] : inner(schema.items, name.replace(/s$/, ''));
      return item === undefined
        ? []
        : Array(above.length > 2 ? 1 : Math.ceil(within(1, schema.minItems, 10))).fill(item);
    }
    if (!/^(object|record|map)$/.test(string(type))) return scalar(string(type), schema, guess);
    const all = [
      ...Object.entries(fields(schema.properties)),
      ...list(schema.fields).map((one) => [string(fields(one).name), one] as const),
    ];
    const needed = all.filter(([, one]) => !fields(one).readOnly);
    const values = (needed.length > 0 ? needed : all).map(([key, one]) => [key, inner(one, key)]);
    return Object.fromEntries(values.filter(([, value]) => value !== undefined));
  };
  return example(root, '', []);
}

function scalar(type: string, schema: Schema, guess: unknown): unknown {
  if (type === 'boolean') return true;
  if (/^(number|integer|int|long|float|double)$/.test(type)) {
    const { exclusiveMinimum: above, minimum, maximum } = schema;
    return within(
      typeof guess === 'number' ? guess : 1,
      typeof above === 'number' ? above + 1 : minimum,
      maximum,
    );
  }
  const format = string(schema.format ?? schema.logicalType).replace('-', '');
  if (Object.hasOwn(formats, format)) return formats[format];
  if (type !== 'string' && typeof guess !== 'string') return guess;
  const text = string(guess) || 'sample';
  const length = Math.min(within(text.length, schema.minLength, schema.maxLength), 1000);
  return text.padEnd(length, 'x').slice(0, length);
}

const within = (value: number, min: unknown, max: unknown): number =>
  Math.min(
    Math.max(value, typeof min === 'number' ? min : value),
    typeof max === 'number' ? max : Number.POSITIVE_INFINITY,
  );

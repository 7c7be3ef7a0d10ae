/** Avro, on the package avsc. Compatibility is the schema resolution of the Avro specification. */
import type { Type } from 'avsc';
import { reasonOf } from '../errors.ts';
import { checkBounds } from './avro-bounds.ts';
import type { Format, ParsedSchema } from './format.ts';
import { compact, isObject, sortedJson } from './json-text.ts';

export async function avroFormat(): Promise<Format> {
  const { default: avsc } = await import('avsc');
  const long = avsc.Type.forSchema('long');
  return (text, imports): ParsedSchema<Type> => {
    const options = { registry: {}, noAnonymousTypes: true };
    for (const one of new Set(imports.values())) avsc.Type.forSchema(JSON.parse(one), options);
    const type = avsc.Type.forSchema(JSON.parse(text), options);
    return {
      model: type,
      text: compact(text),
      identity: () => sortedJson(withFullNames(JSON.parse(text), '')),
      problemsReading(writer) {
        try {
          type.createResolver(writer.model, { ignoreNamespaces: true });
          return [];
        } catch (error) {
          return [reasonOf(error)];
        }
      },
      encode(value) {
        type.isValid(value, { errorHook: rejectField });
        return type.toBuffer(value);
      },
      decode(bytes) {
        const buffer = Buffer.from(bytes);
        checkBounds(type, long, buffer);
        return JSON.stringify(type.fromBuffer(buffer));
      },
    };
  };
}

function rejectField(path: string[], value: unknown, type: Type): never {
  throw new Error(
    `${path.join('.') || 'the value'} must be ${type.toString()}, not ${JSON.stringify(value)}`,
  );
}

const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];

/** Unlike Avro's canonical form, it keeps defaults and documentation: they make a new version. */
function withFullNames(schema: unknown, namespace: string): unknown {
  if (Array.isArray(schema)) return schema.map((one) => withFullNames(one, namespace));
  if (!isObject(schema)) {
    const name = String(schema);
    return primitives.includes(name) || name.includes('.') ? name : `${namespace}.${name}`;
  }
  if (Object.keys(schema).length === 1) return withFullNames(schema.type, namespace);
  const { namespace: own = namespace, ...result }: Record<string, unknown> = schema;
  let inner = namespace;
  if ('name' in schema) {
    const name = String(withFullNames(schema.name, String(own ?? '')));
    result.name = name;
    inner = name.slice(0, name.lastIndexOf('.'));
  }
  for (const key of ['items', 'values'])
    if (key in schema) result[key] = withFullNames(schema[key], inner);
  if (Array.isArray(schema.fields))
    result.fields = schema.fields.map((one) => ({ ...one, type: withFullNames(one.type, inner) }));
  return result;
}

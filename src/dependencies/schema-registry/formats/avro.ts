/** Avro. avsc parses the schemas. */
import type { Type } from 'avsc';
import { compact, isObject, sortedJson } from '../../../services/load/json-text.ts';
import { avroProblems } from './avro-compatibility.ts';
import { parseSchema, parseTypes } from './avro-types.ts';
import { decodeAvro, encodeAvro } from './avro-values.ts';
import type { Format, ParsedSchema } from './format.ts';

export async function avroFormat(): Promise<Format> {
  const { default: avsc } = await import('avsc');
  return (text, imports): ParsedSchema<Type> => {
    const type = parseTypes(avsc, [...new Set(imports.values()), text]);
    return {
      model: type,
      text: compact(text),
      identity: () => sortedJson(withFullNames(parseSchema(text), '')),
      problemsReading: (writer) => avroProblems(type, writer.model),
      encode: (value, _, onDropped) =>
        Uint8Array.from(encodeAvro(type, value, { form: 'any', onDropped })),
      decode: (bytes) => decodeAvro(type, Buffer.from(bytes)),
    };
  };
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

/** Loads the schema languages, and parses each schema once a trial. */
import { RegistryError, reasonOf } from '../errors.ts';
import type { SchemaType, Source } from '../state.ts';
import { avroFormat } from './avro.ts';
import type { Format, ParsedSchema } from './format.ts';
import { jsonFormat } from './json.ts';

/** `registered` has schema `id` at `id - 1`. Throws a RegistryError. */
export type Parse = (source: Source, registered: readonly Source[]) => ParsedSchema;

export async function loadParser(): Promise<Parse> {
  const { protobufFormat } = await import('./protobuf.ts');
  const formats: Record<SchemaType, Format> = {
    AVRO: await avroFormat(),
    JSON: jsonFormat,
    PROTOBUF: await protobufFormat(),
  };
  const byContent = new Map<string, ParsedSchema>();
  const bySource = new WeakMap<Source, ParsedSchema>();
  const parse: Parse = (source, registered) => {
    const known = bySource.get(source);
    if (known !== undefined) return known;
    const imports = new Map<string, string>();
    const collect = ({ references }: Source): void => {
      for (const { name, id } of references) {
        if (imports.has(name)) continue;
        collect(registered[id - 1]!);
        imports.set(name, parse(registered[id - 1]!, registered).text);
      }
    };
    collect(source);
    const key = JSON.stringify([source.type, source.text, ...imports]);
    try {
      const parsed = byContent.get(key) ?? formats[source.type](source.text, imports);
      byContent.set(key, parsed);
      bySource.set(source, parsed);
      return parsed;
    } catch (error) {
      if (error instanceof RegistryError) throw error;
      throw new RegistryError(42201, `Invalid schema of type ${source.type}: ${reasonOf(error)}`);
    }
  };
  return parse;
}

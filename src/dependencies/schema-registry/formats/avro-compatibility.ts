/** Schema resolution, by the rules of `SchemaCompatibility` in Apache Avro for Java. */
import type { Type } from 'avsc';
import {
  branchesOf,
  defaultOf,
  fieldsOf,
  itemsOf,
  kindOf,
  sizeOf,
  symbolsOf,
} from './avro-types.ts';

/** By the kind of the reader. */
const promotions: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
};

const shortName = ({ name }: Type): string | undefined => name?.split('.').at(-1);

/** Why `reader` cannot read data of `writer`. */
export function avroProblems(reader: Type, writer: Type): string[] {
  const known = new Map<Type, Map<Type, string[]>>();

  function problems(reader: Type, writer: Type): string[] {
    const results = known.get(reader) ?? new Map<Type, string[]>();
    known.set(reader, results);
    if (!results.has(writer)) {
      // A recursive type is compatible unless another part of it is not.
      results.set(writer, []);
      results.set(writer, [...new Set(compare(reader, writer))]);
    }
    return results.get(writer)!;
  }

  function compare(reader: Type, writer: Type): string[] {
    const [kind, written] = [kindOf(reader), kindOf(writer)];
    const unless = (isReadable: boolean): string[] =>
      isReadable ? [] : [`cannot read ${writer} as ${reader}`];
    if (written === 'union') return branchesOf(writer).flatMap((one) => problems(reader, one));
    if (kind === 'union')
      return unless(branchesOf(reader).some((one) => problems(one, writer).length === 0));
    if (kind !== written) return unless(promotions[kind]?.includes(written) ?? false);
    if (kind === 'array' || kind === 'map') return problems(itemsOf(reader), itemsOf(writer));
    if (shortName(reader) !== shortName(writer) && !reader.aliases?.includes(writer.name!))
      return [`no alias found for ${writer.name}`];
    if (kind === 'fixed') return unless(sizeOf(reader) === sizeOf(writer));
    if (kind === 'enum')
      return unless(
        defaultOf(reader) !== undefined ||
          symbolsOf(writer).every((one) => symbolsOf(reader).includes(one)),
      );
    return (fieldsOf(reader) ?? []).flatMap((field) => {
      const at = `${writer.name}.${field.name}`;
      const [match, second] = fieldsOf(writer).filter(
        ({ name }) => name === field.name || field.aliases.includes(name),
      );
      if (second !== undefined) return [`ambiguous aliasing for ${at}`];
      if (match !== undefined) return problems(field.type, match.type);
      return defaultOf(field) === undefined ? [`no matching field for default-less ${at}`] : [];
    });
  }

  return problems(reader, writer);
}

/** The changes of a Protobuf file that Confluent's registry rejects. Fields match by number. */
import type { Field, ReflectionObject, Type } from 'protobufjs';
import {
  isMessage,
  isProto3Optional,
  keyTypeOf,
  messagesIn,
  type ProtoFile,
} from './protobuf-descriptor.ts';

/** Scalars that can replace each other share an encoding. */
const encodings: Readonly<Record<string, string>> = {
  ...{ int32: 'varint', int64: 'varint', uint32: 'varint', uint64: 'varint', bool: 'varint' },
  ...{ sint32: 'sint64', string: 'bytes', sfixed32: 'fixed32', sfixed64: 'fixed64' },
};

export function protobufProblems(writer: ProtoFile, reader: ProtoFile): string[] {
  if (writer.package !== reader.package) return ['the packages differ'];
  const seen = new Set<Type>();
  const hasLabel = (file: ProtoFile, field: Field): boolean =>
    field.repeated || isProto3Optional(field) || !(file.isProto3 || field.partOf || field.map);

  function inScope(
    written: readonly ReflectionObject[],
    read: readonly ReflectionObject[],
  ): string[] {
    return messagesIn(written).flatMap((was) => {
      const is = messagesIn(read).find(({ name }) => name === was.name);
      return is === undefined ? [`the reader lacks message ${nameOf(was)}`] : inMessage(was, is);
    });
  }

  function inMessage(was: Type, is: Type): string[] {
    if (seen.has(was)) return [];
    seen.add(was);
    const unmatched = [...was.fieldsArray, ...is.fieldsArray].filter(
      ({ id, required }) => required && !(was.fieldsById[id] && is.fieldsById[id]),
    );
    return [
      ...unmatched.map((field) => `only one side has the required field ${nameOf(field)}`),
      ...was.fieldsArray.flatMap((field) => inField(field, is.fieldsById[field.id])),
      ...oneofProblems(was, is),
      ...inScope(was.nestedArray, is.nestedArray),
    ];
  }

  function inField(was: Field, is: Field | undefined): string[] {
    if (is === undefined) return [];
    if (encodingOf(was) !== encodingOf(is)) return [`the types of ${nameOf(was)} differ`];
    if (isMessage(was.resolvedType)) return inMessage(was.resolvedType, is.resolvedType as Type);
    if (encodingOf(was) === 'bytes' || !hasLabel(writer, was) || !hasLabel(reader, is)) return [];
    const isSame = was.repeated === is.repeated && was.required === is.required;
    return isSame ? [] : [`the labels of ${nameOf(was)} differ`];
  }

  return inScope(writer.declared, reader.declared);
}

const nameOf = ({ fullName }: ReflectionObject): string => fullName.slice(1);

function encodingOf(field: Field): string {
  const { type, resolvedType: named } = field;
  const value = named ? (isMessage(named) ? named.fullName : 'varint') : (encodings[type] ?? type);
  const key = keyTypeOf(field);
  return key === undefined ? value : `map<${encodings[key] ?? key}, ${value}>`;
}

function oneofProblems(was: Type, is: Type): string[] {
  const oneofOf = (field: Field): string | undefined =>
    isProto3Optional(field) ? undefined : field.partOf?.name;
  return is.oneofsArray.flatMap((oneof) => {
    const has = ({ id }: Field): boolean => oneof.fieldsArray.some((one) => one.id === id);
    const lost = was.fieldsArray.find((field) => oneofOf(field) === oneof.name && !has(field));
    if (lost !== undefined) return [`the reader's oneof lacks ${nameOf(lost)}`];
    const earlier = was.fieldsArray.filter(has);
    const joins = earlier.length > 1 && earlier.some((field) => oneofOf(field) === undefined);
    return joins ? [`oneof ${nameOf(oneof)} joins fields that the writer can set together`] : [];
  });
}

/**
 * Makes the FileDescriptorProto of a parsed file. The converter of protobufjs does not keep
 * imports or proto3 `optional`, and it splits files by package.
 */
import type { Enum, Field, MapField, ReflectionObject, Type } from 'protobufjs';
import { refused } from '../errors.ts';

export interface ProtoFile {
  readonly isProto3: boolean;
  readonly package: string;
  readonly imports: readonly string[];
  /** The top-level declarations of this file, without those that it imports. */
  readonly declared: readonly ReflectionObject[];
}

export interface FieldDescriptor {
  readonly name: string;
  readonly number: number;
  readonly label: string;
  readonly type?: string;
  readonly typeName?: string;
  readonly jsonName?: string;
  readonly defaultValue?: string;
  readonly oneofIndex?: number;
  readonly proto3Optional?: boolean;
  readonly options?: { readonly packed?: boolean };
}

export interface EnumDescriptor {
  readonly name: string;
  readonly value: readonly { readonly name: string; readonly number?: number }[];
}

export interface MessageDescriptor {
  readonly name: string;
  readonly field: readonly FieldDescriptor[];
  readonly nestedType: readonly MessageDescriptor[];
  readonly enumType: readonly EnumDescriptor[];
  readonly oneofDecl: readonly { readonly name: string }[];
  readonly options?: { readonly mapEntry?: boolean };
}

export interface FileDescriptor {
  readonly name: string;
  readonly syntax?: string;
  readonly package?: string;
  readonly dependency: readonly string[];
  readonly messageType: readonly MessageDescriptor[];
  readonly enumType: readonly EnumDescriptor[];
}

export const isMessage = (one: object | null): one is Type => one !== null && 'fields' in one;
export const messagesIn = (all: readonly ReflectionObject[]): Type[] => all.filter(isMessage);
export const isProto3Optional = (field: Field): boolean => field.options?.proto3_optional === true;
export const keyTypeOf = (field: Field): string | undefined =>
  (field as unknown as MapField).keyType;
export const jsonNameOf = (name: string): string =>
  name.replace(/_+(.?)/g, (_, next: string) => next.toUpperCase());

export const describeFile = (file: ProtoFile): FileDescriptor => ({
  name: 'default',
  syntax: file.isProto3 ? 'proto3' : 'proto2',
  package: file.package,
  dependency: file.imports,
  messageType: messagesIn(file.declared).map(describeMessage),
  enumType: describeEnums(file.declared),
});

const describeEnums = (all: readonly ReflectionObject[]): EnumDescriptor[] =>
  all
    .filter((one): one is Enum => 'values' in one)
    .map(({ name, values }) => ({
      name,
      value: Object.entries(values).map(([symbol, number]) => ({ name: symbol, number })),
    }));

function describeMessage(type: Type): MessageDescriptor {
  if ((type as { group?: boolean }).group) throw refused('Protobuf groups', 'use a nested message');
  // The oneofs that stand for `optional` must come last.
  const rank = (fields: Field[]): number => Number(fields.some(isProto3Optional));
  const oneofs = type.oneofsArray.toSorted((a, b) => rank(a.fieldsArray) - rank(b.fieldsArray));
  const fields = type.fieldsArray.filter((one) => !one.declaringField);
  return {
    name: type.name,
    field: fields.map((one) => ({
      ...describeField(one),
      ...(one.partOf ? { oneofIndex: oneofs.indexOf(one.partOf) } : {}),
    })),
    nestedType: [
      ...messagesIn(type.nestedArray).map(describeMessage),
      ...fields.filter(({ map }) => map).map(describeEntry),
    ],
    enumType: describeEnums(type.nestedArray),
    oneofDecl: oneofs.map(({ name }) => ({ name })),
  };
}

function describeField(field: Field): FieldDescriptor {
  const { name, id: number, options = {} } = field;
  const single = field.required ? 'LABEL_REQUIRED' : 'LABEL_OPTIONAL';
  const entry = { type: 'TYPE_MESSAGE', typeName: `${field.parent!.fullName}.${entryName(field)}` };
  return {
    ...{ name, number, jsonName: options.json_name ?? jsonNameOf(name) },
    label: field.repeated || field.map ? 'LABEL_REPEATED' : single,
    ...(field.map ? entry : typeOf(field)),
    ...(isProto3Optional(field) ? { proto3Optional: true } : {}),
    ...('default' in options ? { defaultValue: String(options.default) } : {}),
    ...('packed' in options ? { options: { packed: options.packed } } : {}),
  };
}

const scalar = (name: string): { type: string } => ({ type: `TYPE_${name.toUpperCase()}` });

const typeOf = ({ type, resolvedType: named }: Field): { type: string; typeName?: string } =>
  named
    ? { type: isMessage(named) ? 'TYPE_MESSAGE' : 'TYPE_ENUM', typeName: named.fullName }
    : scalar(type);

const entryName = ({ name }: Field): string => `${jsonNameOf(`_${name}`)}Entry`;

const describeEntry = (map: Field): MessageDescriptor => ({
  name: entryName(map),
  field: [
    { name: 'key', number: 1, label: 'LABEL_OPTIONAL', ...scalar(keyTypeOf(map)!) },
    { name: 'value', number: 2, label: 'LABEL_OPTIONAL', ...typeOf(map) },
  ],
  ...{ nestedType: [], enumType: [], oneofDecl: [], options: { mapEntry: true } },
});

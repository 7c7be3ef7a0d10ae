/** Prints a FileDescriptorProto as a `.proto` file. */
import { refused } from '../errors.ts';
import {
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  jsonNameOf,
  type MessageDescriptor,
} from './protobuf-descriptor.ts';

/** `normalize` sorts imports and fields. */
export function printFile(file: FileDescriptor, normalize = false): string {
  const syntax = file.syntax || 'proto2';
  if (syntax === 'editions') throw refused('Protobuf editions', 'use proto2 or proto3');
  const imports = normalize ? file.dependency.toSorted() : file.dependency;
  return [
    `syntax = "${syntax}";`,
    ...(file.package ? [`package ${file.package};`] : []),
    ...imports.map((name) => `import ${JSON.stringify(name)};`),
    ...file.messageType.flatMap((one) => printMessage(one, syntax === 'proto3', normalize)),
    ...file.enumType.flatMap(printEnum),
    '',
  ].join('\n');
}

const block = (head: string, lines: readonly string[]): string[] => [
  `${head} {`,
  ...lines.map((line) => `  ${line}`),
  '}',
];

function printEnum({ name, value }: EnumDescriptor): string[] {
  const hasAlias = new Set(value.map(({ number }) => number ?? 0)).size < value.length;
  return block(`enum ${name}`, [
    ...(hasAlias ? ['option allow_alias = true;'] : []),
    ...value.map((one) => `${one.name} = ${one.number ?? 0};`),
  ]);
}

function printMessage(message: MessageDescriptor, isProto3: boolean, normalize: boolean): string[] {
  const fields = normalize ? message.field.toSorted((a, b) => a.number - b.number) : message.field;
  const entries = message.nestedType.filter(({ options }) => options?.mapEntry);
  const membersOf = (oneof: number | undefined): FieldDescriptor[] =>
    fields.filter((one) => (one.proto3Optional ? undefined : one.oneofIndex) === oneof);
  const plain = membersOf(undefined).map((field) => {
    const entry = entries.find(({ name }) => name === field.typeName?.split('.').at(-1));
    if (entry !== undefined) return printField(`map<${entry.field.map(typeOf).join(', ')}>`, field);
    const label = field.label.slice('LABEL_'.length).toLowerCase();
    const isImplicit = isProto3 && label === 'optional' && !field.proto3Optional;
    return printField(isImplicit ? typeOf(field) : `${label} ${typeOf(field)}`, field);
  });
  const oneofs = message.oneofDecl.flatMap(({ name }, index) => {
    const members = membersOf(index).map((field) => printField(typeOf(field), field));
    return members.length === 0 ? [] : block(`oneof ${name}`, members);
  });
  const nested = message.nestedType.filter((one) => !entries.includes(one));
  return block(`message ${message.name}`, [
    ...plain,
    ...oneofs,
    ...nested.flatMap((one) => printMessage(one, isProto3, normalize)),
    ...message.enumType.flatMap(printEnum),
  ]);
}

function typeOf({ type, typeName }: FieldDescriptor): string {
  if (type === 'TYPE_GROUP') throw refused('Protobuf groups', 'use a nested message');
  return typeName || type!.slice('TYPE_'.length).toLowerCase();
}

function printField(head: string, field: FieldDescriptor): string {
  const { name, number, jsonName, defaultValue } = field;
  const isText = field.type === 'TYPE_STRING' || field.type === 'TYPE_BYTES';
  const options = Object.entries({
    default: isText ? JSON.stringify(defaultValue) : defaultValue,
    packed: field.options?.packed,
    json_name: jsonName && jsonName !== jsonNameOf(name) ? JSON.stringify(jsonName) : undefined,
  }).flatMap(([key, value]) => (value === undefined ? [] : [`${key} = ${value}`]));
  return `${head} ${name} = ${number}${options.length > 0 ? ` [${options.join(', ')}]` : ''};`;
}

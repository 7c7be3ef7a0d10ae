/**
 * Protobuf, on the package protobufjs. A client sends and asks for either the text of a file or
 * its FileDescriptorProto in base64, and both forms of a file are one schema.
 */

import protobuf, { type INamespace, type Type } from 'protobufjs';
import type { PlainCodec } from '../../../services/load/record-codec.ts';
import { refused } from '../errors.ts';
import type { Format, Imports, ParsedSchema } from './format.ts';
import { protobufProblems } from './protobuf-compatibility.ts';
import {
  describeFile,
  type FileDescriptor,
  messagesIn,
  type ProtoFile,
} from './protobuf-descriptor.ts';
import { AbsentImports, parseFile } from './protobuf-file.ts';
import { printFile } from './protobuf-text.ts';
import { decodeMessage, encodeMessage, plainCodec } from './protobuf-values.ts';

/** Files that the real registry has built in. */
const isBuiltIn = (file: string): boolean => /^(google\/(protobuf|type)|confluent)\//.test(file);

export async function protobufFormat(): Promise<Format> {
  const { default: json } = await import('protobufjs/google/protobuf/descriptor.json', {
    with: { type: 'json' },
  });
  // Built at first use, because most trials have no Protobuf schema.
  let built: Type | undefined;
  const fileType = (): Type =>
    (built ??= protobuf.Root.fromJSON(json as INamespace).lookupType('FileDescriptorProto'));
  const print = (base64: string): string => {
    const decoded = fileType().decode(Buffer.from(base64, 'base64'));
    return printFile(
      fileType().toObject(decoded, { enums: String, arrays: true }) as FileDescriptor,
    );
  };
  return (given, imports): ParsedSchema<ProtoFile> => {
    const isSerialized = /^[A-Za-z0-9+/]+=*$/.test(given);
    const text = isSerialized ? print(given) : given;
    const model = parseRegistered(text, imports);
    const descriptor = describeFile(model);
    const bytes = fileType().encode(fileType().fromObject(descriptor)).finish();
    // Values have camelCase field names, as they have in both clients.
    const messages = messagesIn(parseFile(text, imports, false).declared);
    return {
      model,
      text,
      serialized: isSerialized ? given : Buffer.from(bytes).toString('base64'),
      identity: (normalize) => printFile(descriptor, normalize),
      problemsReading: (writer) => protobufProblems(writer.model, model),
      encode: (value, message, onDropped) => encodeMessage(messages, value, message, onDropped),
      decode: (data) => decodeMessage(messages, data),
    };
  };
}

export function plainProtobuf(
  text: string,
  imports: Imports,
  message: string | undefined,
): PlainCodec {
  try {
    return plainCodec(messagesIn(parseFile(text, imports, false).declared), message);
  } catch (error) {
    if (!(error instanceof AbsentImports)) throw error;
    const remedy = 'put it in the folder of the importing file, or in one above it';
    throw new Error(`${error.message}, and ${error.files.join(', ')} was not found: ${remedy}`);
  }
}

function parseRegistered(text: string, imports: Imports): ProtoFile {
  if (protobuf.tokenize(text, false).next() === 'edition')
    throw refused('Protobuf editions', 'use proto2 or proto3');
  try {
    return parseFile(text, imports, true);
  } catch (error) {
    const files = error instanceof AbsentImports ? error.files.filter(isBuiltIn) : [];
    if (files.length === 0) throw error;
    throw refused(`the types of ${files.join(', ')}`, 'register the file and add a reference');
  }
}

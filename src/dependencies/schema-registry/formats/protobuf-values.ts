/**
 * Protobuf data starts with the path of its message in the file: a count and indexes as zigzag
 * varints, or one zero for the first message. @kafkajs/confluent-schema-registry writes no path.
 */

import Protobuf from 'protobufjs';
import type { OnDropped, PlainCodec } from '../../../services/load/record-codec.ts';
import { headerBytes, schemaIdOf } from '../confluent-header.ts';
import { isMessage, messagesIn } from './protobuf-descriptor.ts';
import { messageOf } from './protobuf-json.ts';

type Messages = readonly Protobuf.Type[];

interface Located {
  readonly type: Protobuf.Type;
  readonly path: readonly number[];
}

const locate = (messages: Messages, parent: readonly number[] = []): Located[] =>
  messages.flatMap((type, index) => {
    const path = [...parent, index];
    return [{ type, path }, ...locate(messagesIn(type.nestedArray), path)];
  });

/** Such data does not name its message, so a wrong default would go unnoticed. */
export function plainCodec(messages: Messages, name: string | undefined): PlainCodec {
  const all = new Map(locate(messages).map(({ type }) => [type.fullName.slice(1), type]));
  const type = name === undefined && messages.length === 1 ? messages[0] : all.get(name ?? '');
  if (type === undefined) throw new Error(`message must be one of [${[...all.keys()].join(', ')}]`);
  return {
    encode: (value, onDropped) =>
      Uint8Array.from(type.encode(messageOf(type, value, onDropped)).finish()),
    // No field has the tag zero, so data never begins like the header.
    hasHeader: (bytes) => schemaIdOf(bytes) > 0,
    decode: (bytes) =>
      schemaIdOf(bytes) > 0
        ? decodeMessage(messages, bytes.subarray(headerBytes), type)
        : jsonOf(type, Protobuf.Reader.create(bytes)),
  };
}

export function encodeMessage(
  messages: Messages,
  value: unknown,
  name: string | undefined,
  onDropped?: OnDropped,
): Uint8Array {
  const all = locate(messages);
  const names = all.map(({ type }) => type.fullName.slice(1));
  const found = all[name === undefined ? 0 : names.indexOf(name)];
  if (found === undefined) throw new Error(`message must be one of [${names.join(', ')}]`);
  const { type, path } = found;
  const writer = Protobuf.Writer.create();
  for (const number of found === all[0] ? [0] : [path.length, ...path]) writer.sint32(number);
  return type.encode(messageOf(type, value, onDropped), writer).finish();
}

/** With `expected`, it throws if the path names another message. */
export function decodeMessage(
  messages: Messages,
  bytes: Uint8Array,
  expected?: Protobuf.Type,
): string {
  const reader = Protobuf.Reader.create(bytes);
  const named = bytes.length === 0 ? undefined : readPath(reader, messages);
  if (named === undefined) reader.pos = 0;
  else if (expected && named !== expected)
    throw new Error(`the header names ${named.name}, not ${expected.name}`);
  return jsonOf(named ?? expected ?? messages[0]!, reader);
}

/** The decoder takes a field with the wrong wire type for an unknown field. */
function checkWireTypes(type: Protobuf.Type, message: Record<string, unknown>): void {
  for (const bytes of (message.$unknowns ?? []) as Uint8Array[]) {
    const field = type.fieldsById[Protobuf.Reader.create(bytes).uint32() >>> 3];
    if (field !== undefined) throw new Error(`${type.name}.${field.name} is not ${field.type}`);
  }
  for (const { name, resolvedType, repeated, map } of type.fieldsArray)
    if (isMessage(resolvedType) && message[name])
      for (const one of repeated || map ? Object.values(message[name]) : [message[name]])
        checkWireTypes(resolvedType, one);
}

function jsonOf(type: Protobuf.Type, reader: Protobuf.Reader): string {
  reader.discardUnknown = false;
  const decoded = type.decode(reader);
  checkWireTypes(type, decoded);
  return JSON.stringify(
    type.toObject(decoded, {
      longs: String,
      enums: String,
      bytes: String,
      defaults: true,
      json: true,
    }),
  );
}

/** A field tag reads as a negative count, or as a path that is at least four messages deep. */
function readPath(reader: Protobuf.Reader, messages: Messages): Protobuf.Type | undefined {
  const count = reader.sint32();
  let type = count === 0 ? messages[0] : undefined;
  for (let depth = 0; depth < count; depth++) {
    if (reader.pos >= reader.len) return undefined;
    type = (type === undefined ? messages : messagesIn(type.nestedArray))[reader.sint32()];
    if (type === undefined) break;
  }
  return type;
}

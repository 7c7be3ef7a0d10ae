/** Reads a `.proto` or `.avsc` file, for records whose schema is in no registry. */

import { absolutePath, isFile, readDataFile } from '../../node-runtime/loader/package-files.ts';
import { decodeText } from '../../node-runtime/loader/text-encoding.ts';
import { foldersAbove } from '../../node-runtime/runtimes/markers.ts';
import type { PlainCodec } from '../../services/load/record-codec.ts';
import { headerBytes, schemaIdOf } from './confluent-header.ts';
import type { ParsedSchema } from './formats/format.ts';

const mostBytes = 4 << 20;
const textOf = (path: string): string => decodeText(readDataFile(path, mostBytes));

/** Throws an Error that says what is wrong with the file. */
export async function codecOfFile(
  file: string | URL,
  message: string | undefined,
): Promise<PlainCodec> {
  const path = absolutePath(file);
  if (path.endsWith('.proto')) {
    const { plainProtobuf } = await import('./formats/protobuf.ts');
    return plainProtobuf(textOf(path), importsOf(path), message);
  }
  if (!path.endsWith('.avsc')) throw new Error(`${path} must be a .proto or .avsc file`);
  if (message !== undefined) throw new Error('message applies only to Protobuf: remove it');
  const { avroFormat } = await import('./formats/avro.ts');
  // Some libraries allow a hyphen in the record's own name, which is no part of the encoding.
  const json = JSON.parse(textOf(path));
  const named = json?.name?.includes('-') && { ...json, name: json.name.replaceAll('-', '_') };
  const schema = (await avroFormat())(named ? JSON.stringify(named) : textOf(path), new Map());
  return {
    encode: (value, onDropped) => schema.encode(value, undefined, onDropped),
    decode: (bytes) => schema.decode(bytes.subarray(avroHeaderBytes(schema, bytes))),
    hasHeader: (bytes) => avroHeaderBytes(schema, bytes) > 0,
  };
}

/** Avro's single-object header is C3 01 and a fingerprint. Data can begin like either header. */
function avroHeaderBytes(schema: ParsedSchema, bytes: Uint8Array): number {
  const isSingleObject = bytes.length >= 10 && bytes[0] === 0xc3 && bytes[1] === 1;
  if (!isSingleObject && schemaIdOf(bytes) === 0) return 0;
  try {
    schema.decode(bytes);
    return 0;
  } catch {
    return isSingleObject ? 10 : headerBytes;
  }
}

/** An import is relative to the nearest folder above its file in which it exists. */
function importsOf(first: string): Map<string, string> {
  const [imports, paths] = [new Map<string, string>(), new Set([first])];
  for (const path of paths)
    for (const [, name] of textOf(path).matchAll(
      /(?:^|;)[ \t]*import\s+(?:\w+\s+)?["']([^"']+)/gm,
    )) {
      const found = foldersAbove(path)
        .map((folder) => absolutePath(`${folder}/${name}`))
        .find(isFile);
      if (found === undefined || found === first) continue;
      paths.add(found);
      imports.set(name!, textOf(found));
    }
  return imports;
}

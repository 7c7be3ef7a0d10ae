/** Reads the files of `--schema`, and decodes the samples of their topics. */

import { resolve } from '../../base/paths.ts';
import { codecOfFile } from '../../dependencies/registry.ts';
import type { PlainCodec } from '../../services/load/record-codec.ts';
import { UsageError } from '../../sweep/exit.ts';
import { Secrets } from '../read/variables/secrets.ts';
import type { CapturedRecord } from './captures.ts';

/** As in a scenario's `schemas`. */
export interface SchemaFile {
  readonly topic: string;
  readonly file: string;
  readonly message: string | undefined;
}

/** Each is `TOPIC=FILE` or `TOPIC=FILE#MESSAGE`. Throws a UsageError. */
export async function readSchemaFiles(flags: readonly string[]): Promise<SchemaFile[]> {
  const schemas: SchemaFile[] = [];
  for (const flag of flags)
    try {
      const [, topic, path, message] = /^([\w.-]{1,249})=(.+?)(?:#(\w[\w.]*))?$/.exec(flag) ?? [];
      if (!topic) throw new Error('expected TOPIC=FILE or TOPIC=FILE#MESSAGE');
      if (schemas.some((one) => one.topic === topic))
        throw new Error(`${topic} has another schema: remove one`);
      const file = resolve(path!);
      await codecOfFile(file, message);
      schemas.push({ topic, file, message });
    } catch (error) {
      throw new UsageError(`--schema ${flag}: ${(error as Error).message}`);
    }
  return schemas;
}

/** The record with its value as JSON. Throws an Error if the value does not fit the schema. */
export function decoded(record: CapturedRecord, codec: PlainCodec): CapturedRecord {
  const { value } = record;
  if (value === null) return record;
  const isText = typeof value === 'string';
  const bytes = isText ? Buffer.from(value) : Buffer.from(value.latin1, 'latin1');
  if (codec.hasHeader(bytes))
    throw new Error('the sample begins with a header, which a load writes only without --schema');
  const json = isText && value.startsWith('{') ? value : codec.decode(bytes);
  codec.encode(JSON.parse(json));
  return { ...record, value: new Secrets().hideIn(json) };
}

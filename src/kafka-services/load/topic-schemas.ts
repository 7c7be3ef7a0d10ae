/** The `schemas` of a scenario: Protobuf and Avro files for topics that use no registry. */

import * as z from 'zod';
import { codecOfFile } from '../../dependencies/registry.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { FileAddress } from '../../services/context/machines.ts';
import type { PlainCodec } from '../../services/load/record-codec.ts';

export const topicSchemaSchema = z.strictObject({
  /** One of the scenario's `topics`. */
  topic: z.string().min(1).max(249),
  /** A `.proto` or `.avsc` file. */
  file: z.union([z.custom<FileAddress>((given) => given instanceof URL), z.string().min(1)]),
  /** The full name of a Protobuf message. It is required if the file has several. */
  message: z.string().min(1).optional(),
  /** The part of each record that has this schema. Default: `value`. */
  part: z.enum(['key', 'value']).optional(),
});

export type Part = 'key' | 'value';
export type TopicCodecs = ReadonlyMap<`${string} ${Part}`, PlainCodec>;

/** Throws InvalidInputError. */
export async function topicCodecsOf(
  schemas: readonly z.output<typeof topicSchemaSchema>[],
): Promise<TopicCodecs> {
  const codecs = new Map<`${string} ${Part}`, PlainCodec>();
  for (const [index, { topic, file, message, part = 'value' }] of schemas.entries())
    try {
      codecs.set(`${topic} ${part}`, await codecOfFile(String(file), message));
    } catch (error) {
      throw new InvalidInputError(`schemas.${index}: ${(error as Error).message}`);
    }
  return codecs;
}

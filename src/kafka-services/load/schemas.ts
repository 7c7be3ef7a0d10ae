/** Applies the `keySchema` and `valueSchema` of a load, or the scenario's `schemas`. */

import type { Warnings } from '../../services/checks/warnings.ts';
import type { RecordCodec } from '../../services/load/record-codec.ts';
import { type Load, loadMachine, type WithSchema } from './load.ts';
import type { Part, TopicCodecs } from './topic-schemas.ts';

export interface Codecs {
  /** Of the schema registry. */
  readonly codec: RecordCodec | undefined;
  readonly topicCodecs: TopicCodecs;
}

/** Returns JSON text, or null for bytes that have no schema or do not fit it. */
export type Decode = (part: Part, bytes: Uint8Array) => string | null;

export const decoderOf =
  ({ codec, topicCodecs }: Codecs, topic: string): Decode =>
  (part, bytes) => {
    try {
      return (topicCodecs.get(`${topic} ${part}`) ?? codec)?.decode(bytes) ?? null;
    } catch {
      return null;
    }
  };

/** Limits the warnings, because a load can make up new field names for every record. */
const mostDroppedFields = 10;

/** Null stays a tombstone. Bytes stay as they are, so that a load can contain malformed records. */
export function schemasOf(
  load: Load,
  { codec, topicCodecs }: Codecs,
  warnings: Warnings,
): WithSchema {
  const dropped = new Set<string>();
  const onDropped = (field: string, reason: string): void => {
    if (dropped.size < mostDroppedFields) dropped.add(field);
    const message = `${field} does not reach the readers of ${load.topic}, because ${reason}`;
    if (dropped.has(field)) warnings.add('field-not-sent', loadMachine, message, 1, field);
  };
  return (part, given) => {
    const choice = load[`${part}Schema`];
    if (given === null || given instanceof Uint8Array) return undefined;
    if (choice === undefined)
      return topicCodecs.get(`${load.topic} ${part}`)?.encode(given, onDropped);
    try {
      // A scenario that names a schema is valid only with a registry.
      return codec!.encode(choice, given, onDropped);
    } catch (error) {
      throw new Error(`${part}Schema: ${(error as Error).message}`);
    }
  };
}

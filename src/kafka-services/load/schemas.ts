/** Applies the `keySchema` and `valueSchema` of a load. */
import type { RecordCodec } from '../../services/load/record-codec.ts';
import type { Load, WithSchema } from './load.ts';

/** Null stays a tombstone. Bytes stay as they are, so that a load can contain malformed records. */
export function schemasOf(load: Load, codec: RecordCodec | undefined): WithSchema {
  return (part, given) => {
    const choice = load[`${part}Schema`];
    if (choice === undefined || given === null || given instanceof Uint8Array) return undefined;
    try {
      // A scenario that names a schema is valid only with a registry.
      return codec!.encode(choice, given);
    } catch (error) {
      throw new Error(`${part}Schema: ${(error as Error).message}`);
    }
  };
}

/** The Confluent wire format: a header with the schema id, and the data. */
import type { RecordCodec } from '../../services/load/record-codec.ts';
import { headerBytes, schemaIdOf } from './confluent-header.ts';
import type { Registry } from './registry.ts';
import { findVersion, latest, versionsOf } from './subjects.ts';

export function wireCodec(current: () => Registry): RecordCodec {
  return {
    encode({ subject, version, message }, value, onDropped) {
      const registry = current();
      const found = findVersion(versionsOf(registry.state, subject), version ?? latest);
      if (found === undefined) {
        const name = version === undefined ? subject : `version ${version} of ${subject}`;
        throw new Error(`${name} is not registered: add it to the schemas of schemaRegistry()`);
      }
      const schema = registry.schema(found.id);
      if (message !== undefined && schema.type !== 'PROTOBUF')
        throw new Error(`${subject} is not a Protobuf schema: remove message`);
      const data = registry.parsed(schema).encode(value, message, onDropped);
      const bytes = new Uint8Array(headerBytes + data.length);
      new DataView(bytes.buffer).setInt32(1, found.id);
      bytes.set(data, headerBytes);
      return bytes;
    },
    isRegistered: (bytes) => current().state.schemas[schemaIdOf(bytes) - 1] !== undefined,
    decode(bytes) {
      const registry = current();
      const schema = registry.state.schemas[schemaIdOf(bytes) - 1];
      if (schema === undefined) return null;
      try {
        return registry.parsed(schema).decode(bytes.subarray(headerBytes));
      } catch {
        // Kafka accepts any bytes. A flow that needs this record reports it.
        return null;
      }
    },
  };
}

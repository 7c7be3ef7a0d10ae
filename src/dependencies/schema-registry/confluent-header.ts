/** Confluent's header: a zero byte, and the schema id as a big-endian int32. */

export const headerBytes = 5;

/** Zero without a header, and for the largest id, which `bad-record` uses for an unknown schema. */
export function schemaIdOf(bytes: Uint8Array): number {
  if (bytes.length < headerBytes || bytes[0] !== 0) return 0;
  const id = new DataView(bytes.buffer, bytes.byteOffset).getInt32(1);
  return id > 0 && id < 0x7fffffff ? id : 0;
}

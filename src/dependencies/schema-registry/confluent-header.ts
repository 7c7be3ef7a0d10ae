/** Confluent's header: a zero byte, and the schema id as a big-endian int32. */

export const headerBytes = 5;

/**
 * Returns 0 if the bytes have no header. The largest id also gives 0, because `bad-record` uses it
 * for an unknown schema.
 */
export function schemaIdOf(bytes: Uint8Array): number {
  if (bytes.length < headerBytes || bytes[0] !== 0) return 0;
  const id = new DataView(bytes.buffer, bytes.byteOffset).getInt32(1);
  return id > 0 && id < 0x7fffffff ? id : 0;
}

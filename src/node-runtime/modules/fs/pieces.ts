/** What fs/promises writes may also be a stream, or anything else that gives it piece by piece. */
type Pieces = AsyncIterable<string | Uint8Array> | Iterable<string | Uint8Array>;

export function comesInPieces(data: unknown): data is Pieces {
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return false;
  return Symbol.asyncIterator in data || Symbol.iterator in data;
}

export async function gathered(pieces: Pieces): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const piece of pieces) parts.push(Buffer.from(piece as string));
  return Buffer.concat(parts);
}

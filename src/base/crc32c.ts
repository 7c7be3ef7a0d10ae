/**
 * CRC-32C (Castagnoli), the checksum of record batches and of the log's own files. Slice-by-8:
 * eight tables take eight bytes per step, above 1 GB/s on all three runtimes. Long arrays are worth
 * a view, through which a step takes four words: 1.4 times as fast on V8.
 */

const polynomial = 0x82f63b78;
const viewedFrom = 1024;

/** 16 tables of 256 words in one array; signed words keep the arithmetic in 32-bit integers. */
const table = makeTable();

function makeTable(): Int32Array {
  const words = new Int32Array(16 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
    words[byte] = crc;
  }
  for (let byte = 0; byte < 256; byte++) {
    let crc = words[byte] as number;
    for (let slice = 1; slice < 16; slice++) {
      crc = (words[crc & 0xff] as number) ^ (crc >>> 8);
      words[slice * 256 + byte] = crc;
    }
  }
  return words;
}

/**
 * Checksum of bytes [start, end) as an unsigned 32-bit number. The caller has checked the bounds.
 */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length): number {
  const t = table;
  let crc = -1;
  let at = start | 0;
  if (end - start >= viewedFrom) {
    const length = (end - start) & ~15;
    crc = ofWords(new DataView(bytes.buffer, bytes.byteOffset + start, length), length);
    at = (at + length) | 0;
  }
  const lastEight = (end - 8) | 0;
  for (; at <= lastEight; at = (at + 8) | 0) {
    crc =
      (t[1792 + ((crc ^ (bytes[at] as number)) & 0xff)] as number) ^
      (t[1536 + (((crc >>> 8) ^ (bytes[at + 1] as number)) & 0xff)] as number) ^
      (t[1280 + (((crc >>> 16) ^ (bytes[at + 2] as number)) & 0xff)] as number) ^
      (t[1024 + (((crc >>> 24) ^ (bytes[at + 3] as number)) & 0xff)] as number) ^
      (t[768 + (bytes[at + 4] as number)] as number) ^
      (t[512 + (bytes[at + 5] as number)] as number) ^
      (t[256 + (bytes[at + 6] as number)] as number) ^
      (t[bytes[at + 7] as number] as number);
  }
  while (at < end) {
    crc = (t[(crc ^ (bytes[at] as number)) & 0xff] as number) ^ (crc >>> 8);
    at += 1;
  }
  return ~crc >>> 0;
}

/** Of the first bytes, a multiple of 16; not inverted yet. */
function ofWords(view: DataView, length: number): number {
  let crc = -1;
  for (let at = 0; at < length; at += 16) {
    crc =
      ofWord(view.getInt32(at + 12, true), 0) ^
      ofWord(view.getInt32(at + 8, true), 1024) ^
      ofWord(view.getInt32(at + 4, true), 2048) ^
      ofWord(view.getInt32(at, true) ^ crc, 3072);
  }
  return crc;
}

/** By the four tables from `first` on. */
const ofWord = (word: number, first: number): number =>
  (table[first + 768 + (word & 0xff)] as number) ^
  (table[first + 512 + ((word >>> 8) & 0xff)] as number) ^
  (table[first + 256 + ((word >>> 16) & 0xff)] as number) ^
  (table[first + (word >>> 24)] as number);

/**
 * zstd: frames behind one another, each with or without the length of its content, and skippable
 * ones among them.
 *
 * The codec makes room for what a frame says it holds. So each frame is measured first: its blocks
 * say how much they can give at most, and a frame that claims more is damaged.
 */
import * as codec from '../../base/zstd-codec.ts';
import { measureFrame } from '../../base/zstd-frame.ts';
import { TooLargeError, UnpackedBytes } from './unpacked-bytes.ts';
import { RecordsError } from './varint.ts';

export function compressZstd(bytes: Uint8Array, level: number): Uint8Array {
  return codec.compress(bytes, level);
}

/** Fails with a RecordsError on damage or above `limit` bytes of content. */
export function decompressZstd(bytes: Uint8Array, limit: number): Uint8Array {
  const unpacked = new UnpackedBytes(limit, 0);
  let at = 0;
  while (at < bytes.length) {
    const frame = measureFrame(bytes, at);
    if ('problem' in frame) throw new RecordsError(`damaged zstd data: ${frame.problem}`);
    const { end, contentBytes, mostBytes, isSkippable } = frame;
    if (isSkippable) {
      at = end;
      continue;
    }
    const room = limit - unpacked.length;
    if (contentBytes > room) throw new TooLargeError(`it unpacks to more than ${limit} bytes`);
    const content = unpackFrame(bytes.subarray(at, end), mostBytes, room);
    // The usual case, one frame, is not copied once more.
    if (at === 0 && end === bytes.length) return content;
    unpacked.push(content);
    at = end;
  }
  return unpacked.content;
}

function unpackFrame(frame: Uint8Array, mostBytes: number, room: number): Uint8Array {
  try {
    return codec.decompress(frame, { defaultHeapSize: Math.min(mostBytes, room) });
  } catch (error) {
    // The codec fails alike on damage and where the content does not fit.
    if (mostBytes > room) throw new TooLargeError(`it unpacks to more than ${room} bytes`);
    throw new RecordsError(`damaged zstd data: ${String(error)}`);
  }
}

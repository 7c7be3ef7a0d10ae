/**
 * Memory for records on their way from a file to a socket. Fresh memory costs a page fault for each
 * 4 KiB, which is more than the read. A buffer that is never sent is left to the garbage collector.
 */
import { Buffer } from 'node:buffer';

const [smallest, largest, mostIdleBytes] = [1 << 13, 1 << 23, 1 << 25];
/** By size, which is a power of two. */
const idle = new Map<number, ArrayBufferLike[]>();
const lent = new WeakSet<ArrayBufferLike>();
let idleBytes = 0;

/** Not cleared. */
export const freshBytes = (length: number): Uint8Array =>
  new Uint8Array(Buffer.allocUnsafeSlow(length).buffer, 0, length);

/** Not cleared. */
export function borrowBytes(length: number): Uint8Array {
  if (length < smallest || length > largest) return freshBytes(length);
  const size = 1 << (32 - Math.clz32(length - 1));
  const reused = idle.get(size)?.pop();
  if (reused !== undefined) idleBytes -= size;
  const buffer = reused ?? freshBytes(size).buffer;
  lent.add(buffer);
  return new Uint8Array(buffer, 0, length);
}

/** Call it when the system has taken the bytes. It ignores bytes that were not borrowed. */
export function returnBytes({ buffer }: Uint8Array): void {
  const size = buffer.byteLength;
  if (!lent.delete(buffer) || idleBytes + size > mostIdleBytes) return;
  if (!idle.has(size)) idle.set(size, []);
  idle.get(size)!.push(buffer);
  idleBytes += size;
}

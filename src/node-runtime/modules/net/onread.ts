/** The socket option `onread`: data goes to the caller's buffer instead of 'data' events. */
import type { Duplex } from 'node:stream';

export interface OnRead {
  readonly buffer: Uint8Array | (() => Uint8Array);
  /** Returns false to pause the socket. */
  callback(length: number, buffer: Uint8Array): unknown;
}

/** Like Node, it ignores an option without a buffer or a callback. */
export function applyOnRead(socket: Duplex, { buffer, callback }: Partial<OnRead>): void {
  if (!buffer || typeof callback !== 'function') return;
  const deliver = (bytes: Uint8Array): void => {
    for (let at = 0; at < bytes.length && !socket.destroyed;) {
      if (socket.isPaused()) {
        socket.unshift(bytes.subarray(at));
        return;
      }
      const target = typeof buffer === 'function' ? buffer() : buffer;
      if (!target?.length) throw new RangeError('onread.buffer: pass a buffer that is not empty');
      const part = bytes.subarray(at, at + target.length);
      target.set(part);
      at += part.length;
      if (callback.call(socket, part.length, target) === false) socket.pause();
    }
  };
  const { emit } = socket;
  socket.emit = (event: string | symbol, ...values: unknown[]): boolean => {
    if (event !== 'data') return Reflect.apply(emit, socket, [event, ...values]);
    deliver(values[0] as Uint8Array);
    return true;
  };
  // The callback gets bytes whatever the encoding is.
  socket.setEncoding = () => socket;
  socket.resume();
}

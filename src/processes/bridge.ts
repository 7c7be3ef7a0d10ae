/** Joins a real socket to a connection of the simulated network. */

import type { Socket } from 'node:net';
import type { Connection, ConnectionHandler } from '../host/network.ts';

/** `post` runs a callback in an event of the machine. `connection` is called only in events. */
export function bridge(
  socket: Socket,
  post: (callback: () => void) => void,
  connection: () => Connection,
): ConnectionHandler {
  socket.on('data', (chunk: Uint8Array) => {
    const bytes = new Uint8Array(chunk);
    post(() => connection().write(bytes) || socket.pause());
  });
  socket.on('drain', () => post(() => connection().resumeReading()));
  socket.on('close', (hasFailed) => post(() => connection()[hasFailed ? 'reset' : 'close']()));
  return {
    onData(bytes) {
      if (socket.writable && !socket.write(bytes)) connection().pauseReading();
    },
    onDrain: () => socket.resume(),
    onClose: (reason) => (reason === 'ended' ? socket.end() : socket.destroy()),
  };
}

/** The loopback ports of one trial. */

import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export const loopback = '127.0.0.1';

/** Below the ports of `cluster()`, and those that systems choose for outgoing connections. */
const [firstPort, pairs] = [11_000, 1_500];

export class Ports {
  readonly #servers = new Set<Server>();
  readonly #sockets = new Set<Socket>();
  readonly #reserved = new Set<number>();

  /** Returns the port, or null if it is taken. */
  async listen(port: number, accept = refuse, host = loopback): Promise<number | null> {
    const server = await listening(port, host, (socket) => accept(this.#own(socket)));
    if (server === null) return null;
    this.#servers.add(server);
    return (server.address() as AddressInfo).port;
  }

  connect(port: number, host = loopback): Socket {
    return this.#own(connect({ host, port }));
  }

  isOpen(port: number, host = loopback): Promise<boolean> {
    const socket = this.connect(port, host);
    return new Promise<boolean>((resolve) => {
      socket.once('connect', () => resolve(true)).once('close', () => resolve(false));
    }).finally(() => socket.destroy());
  }

  /**
   * A free even port for a process. The trial holds the next one, so that no other trial chooses
   * the port while the process is down.
   */
  async reserve(): Promise<number> {
    for (let tries = 0; tries < 200; tries++) {
      const port = firstPort + 2 * Math.floor(Math.random() * pairs);
      const probe = (await this.listen(port + 1)) && (await listening(port, loopback, refuse));
      if (!probe) continue;
      await closed(probe);
      this.#reserved.add(port);
      return port;
    }
    throw new Error(`no loopback port from ${firstPort} on is free`);
  }

  isReserved(port: number): boolean {
    return this.#reserved.has(port);
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all([...this.#servers].reverse().map(closed));
    this.#servers.clear();
  }

  #own(socket: Socket): Socket {
    this.#sockets.add(socket);
    // `close` follows an error.
    socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
    return socket.setNoDelay(true);
  }
}

const refuse = (socket: Socket): void => void socket.destroy();

const closed = (server: Server): Promise<unknown> => new Promise((done) => server.close(done));

function listening(port: number, host: string, accept: typeof refuse): Promise<Server | null> {
  const server = createServer(accept);
  return new Promise((resolve, reject) => {
    server.on('error', (error: Error & { code?: string }) =>
      error.code === 'EADDRINUSE' ? resolve(null) : reject(error),
    );
    server.listen({ port, host }, () => resolve(server));
  });
}

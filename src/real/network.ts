/**
 * The port's network on TCP. A machine name is resolved by `resolve`, so that a cluster's nodes can
 * be given names; listeners bind `listenAddress` by default. Nagle is off: frames are small and
 * somebody waits.
 */

import { createServer, connect as openSocket, type Socket } from 'node:net';
import type {
  Address,
  CloseReason,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
  TlsOptions,
} from '../host/network.ts';
import { returnBytes } from './send-buffers.ts';
import { connectTls, createTlsServer, nameOf } from './tls.ts';

export interface RealNetworkOptions {
  readonly listenAddress: string;
  readonly connectTimeoutMs: number;
  /** How long a peer may take none of the bytes that were unsent when we closed the connection. */
  readonly closeTimeoutMs?: number;
  readonly resolve: (host: string) => string;
  /** Opens sockets; for tests that must do to one what they cannot do to a network. */
  readonly connect?: typeof openSocket;
}

/** The network, and the way to cut all of it off at once when the process it belongs to ends. */
export interface RealNetwork extends Network {
  /** Closes every listener and resets every connection; no callback runs afterwards. */
  cutOff(): void;
}

export function realNetwork(options: RealNetworkOptions): RealNetwork {
  const { closeTimeoutMs = 30_000 } = options;
  const open = new Set<{ cutOff(): void }>();
  let ended = false;
  return {
    listen(port, accept, ready, { bindHost, tls, onTlsError } = {}) {
      if (ended) return { port, close: () => {} };
      const onSocket = (socket: Socket, subject?: string): void => {
        if (ended) {
          socket.destroy();
          return;
        }
        const connection = new RealConnection(socket, nameOf(socket), closeTimeoutMs, subject);
        track(open, socket, connection);
        connection.attach(accept(connection));
      };
      const server =
        tls === undefined
          ? createServer({ noDelay: true, allowHalfOpen: true }, onSocket)
          : createTlsServer(tls, onTlsError, onSocket);
      const entry = { cutOff: () => void server.close() };
      open.add(entry);
      server.once('close', () => open.delete(entry));
      server.once('error', ready);
      server.listen(port, bindHost ?? options.listenAddress, () => {
        server.off('error', ready);
        server.on('error', () => {});
        ready(null);
      });
      return {
        get port() {
          const address = server.address();
          return address !== null && typeof address === 'object' ? address.port : port;
        },
        close: entry.cutOff,
      } satisfies Listener;
    },

    connect(address: Address, handler: ConnectionHandler, tls?: TlsOptions) {
      if (ended) return deadConnection(`${address.host}:${address.port}`);
      const connect = options.connect ?? openSocket;
      const { port } = address;
      const host = options.resolve(address.host);
      const socket =
        tls === undefined
          ? connect({ host, port, noDelay: true, allowHalfOpen: true })
          : connectTls(host, port, tls);
      const peer = `${address.host}:${address.port}`;
      const connection = new RealConnection(socket, peer, closeTimeoutMs);
      track(open, socket, connection);
      connection.attach(handler);
      connection.opening(options.connectTimeoutMs);
      return connection;
    },

    cutOff() {
      ended = true;
      for (const entry of [...open]) entry.cutOff();
      open.clear();
    },
  };
}

/** What a process that has ended gets: nothing comes of it. */
function deadConnection(peer: string): Connection {
  const nothing = (): void => {};
  return {
    peer,
    write: () => true,
    pauseReading: nothing,
    resumeReading: nothing,
    endWriting: nothing,
    close: nothing,
    reset: nothing,
  };
}

function track(open: Set<{ cutOff(): void }>, socket: Socket, connection: RealConnection): void {
  open.add(connection);
  socket.once('close', () => open.delete(connection));
}

const mostUnsent = 1 << 20;

class RealConnection implements Connection {
  readonly peer: string;
  readonly peerSubject: string | undefined;
  readonly #socket: Socket;
  readonly #closeTimeoutMs: number;
  #reason: CloseReason | null = null;
  #isUp: boolean;
  #silent = false;

  constructor(socket: Socket, peer: string, closeTimeoutMs: number, peerSubject?: string) {
    this.peerSubject = peerSubject;
    this.#socket = socket;
    this.#closeTimeoutMs = closeTimeoutMs;
    this.peer = peer;
    this.#isUp = !socket.connecting;
  }

  attach(handler: ConnectionHandler): void {
    const socket = this.#socket;
    socket.on('connect', () => {
      this.#isUp = true;
      if (this.#reason === null) handler.onOpen?.();
    });
    // Who has closed it reads no more, though what is unsent may still keep the socket open.
    socket.on('data', (bytes: Buffer) => this.#reason !== null || handler.onData(bytes));
    socket.on('drain', () => this.#silent || handler.onDrain?.());
    socket.on('end', () => {
      if (handler.onEnd !== undefined && !socket.writableEnded && !this.#silent) {
        handler.onEnd();
        return;
      }
      this.#reason ??= 'ended';
      socket.end();
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.#reason ??= reasonOf(error.code, this.#isUp);
    });
    socket.on('close', () => {
      const haveBothEnded = socket.readableEnded && socket.writableFinished;
      if (!this.#silent) handler.onClose(this.#reason ?? (haveBothEnded ? 'ended' : 'reset'));
    });
  }

  /** Gives up on a connection that is not up in time. */
  opening(timeoutMs: number): void {
    const timer = setTimeout(() => {
      this.#reason ??= 'timed-out';
      this.#socket.destroy();
    }, timeoutMs);
    const settle = (): void => clearTimeout(timer);
    this.#socket.once('connect', settle);
    this.#socket.once('close', settle);
  }

  write(bytes: Uint8Array): boolean {
    if (this.#reason !== null || this.#socket.writableEnded) return true;
    this.#socket.write(bytes);
    return this.#socket.writableLength <= mostUnsent;
  }

  writePieces(pieces: readonly Uint8Array[]): boolean {
    if (this.#reason !== null || this.#socket.writableEnded) return true;
    this.#socket.cork();
    for (const piece of pieces) this.#socket.write(piece, (error) => error || returnBytes(piece));
    this.#socket.uncork();
    return this.#socket.writableLength <= mostUnsent;
  }

  pauseReading(): void {
    this.#socket.pause();
  }

  resumeReading(): void {
    this.#socket.resume();
  }

  endWriting(): void {
    if (this.#reason === null) this.#socket.end();
  }

  close(): void {
    this.#reason ??= 'closed';
    this.#socket.end(() => this.#socket.destroy());
    // Systems give up in the end on a peer that lives and does not read; so must who buffers here.
    this.#socket.setTimeout(this.#closeTimeoutMs, () => this.#socket.destroy());
    if ('Bun' in globalThis) this.#destroyIfStuck();
  }

  /** Bun's sockets never time out while they have unsent bytes. */
  #destroyIfStuck(): void {
    const socket = this.#socket;
    const unsent = socket.writableLength;
    if (unsent === 0 || socket.destroyed) return;
    setTimeout(() => {
      if (socket.writableLength === unsent) socket.destroy();
      else this.#destroyIfStuck();
    }, this.#closeTimeoutMs).unref();
  }

  reset(): void {
    this.#reason ??= 'closed';
    const socket = this.#socket;
    // A TLS socket cannot send a reset. A reset during a shutdown keeps Node from ever exiting.
    const isShuttingDown =
      socket.writableEnded && socket.writableLength === 0 && !socket.writableFinished;
    if (socket.connecting || 'encrypted' in socket || isShuttingDown) socket.destroy();
    else socket.resetAndDestroy();
  }

  cutOff(): void {
    this.#silent = true;
    this.reset();
  }
}

/** What a system says of a peer that does not answer, or that it has no way to. */
const noAnswer: readonly string[] = [
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'EHOSTDOWN',
  'ENETUNREACH',
  'ENETDOWN',
  'EAI_AGAIN',
];
const noPeer: readonly string[] = ['ECONNREFUSED', 'ECONNRESET', 'ENOTFOUND'];

/** Exported for its test. Before a connection is up, what is no refusal counts as no answer. */
export function reasonOf(code: string | undefined, isUp: boolean): CloseReason {
  if (noAnswer.includes(code ?? '')) return 'timed-out';
  if (isUp) return 'reset';
  return noPeer.includes(code ?? '') ? 'refused' : 'timed-out';
}

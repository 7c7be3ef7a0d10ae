/**
 * `Deno.connect` and `Deno.listen`, on the simulated node:net. As in Deno, only a pending read,
 * write or accept keeps the process alive; an open connection does not.
 */
import type * as Net from 'node:net';
import { RefusedError } from '../loader/refused.ts';
import type { ModuleContext } from '../modules/context.ts';
import { listenNow } from '../runtimes/fetch-server.ts';
import type { DenoErrors } from './errors.ts';
import { Resource } from './resource.ts';

export interface Endpoint {
  readonly port?: number;
  readonly hostname?: string;
  readonly transport?: string;
  readonly path?: string;
}

export function checkTcp(call: string, { transport = 'tcp', path }: Endpoint): void {
  if (transport === 'tcp' && path === undefined) return;
  const kind = path === undefined ? transport : 'unix';
  throw new RefusedError(`${call} with the transport ${kind}`, 'use a TCP port');
}

export const tcpAddress = (hostname: string | undefined, port: number | undefined) => ({
  transport: 'tcp',
  hostname,
  port,
});

/** Waits for events of a socket or a server, which is referenced only meanwhile. */
class Waiting {
  readonly #handle: Net.Socket | Net.Server;
  #wakers: (() => void)[] = [];
  #isReferenced = true;

  constructor(handle: Net.Socket | Net.Server) {
    this.#handle = handle.unref();
  }

  next(): Promise<void> {
    const woken = new Promise<void>((resolve) => this.#wakers.push(resolve));
    this.reference(this.#isReferenced);
    return woken;
  }

  readonly wake = (): void => {
    for (const wake of this.#wakers.splice(0)) wake();
    this.#handle.unref();
  };

  reference(isReferenced: boolean): void {
    this.#isReferenced = isReferenced;
    if (isReferenced && this.#wakers.length > 0) this.#handle.ref();
    else this.#handle.unref();
  }
}

class Conn extends Resource {
  readonly localAddr: object;
  readonly remoteAddr: object;
  readonly #context: ModuleContext;
  readonly #errors: DenoErrors;
  readonly #socket: Net.Socket;
  readonly #waiting: Waiting;
  #isClosed = false;

  constructor(context: ModuleContext, errors: DenoErrors, socket: Net.Socket) {
    super(context);
    this.#context = context;
    this.#errors = errors;
    this.#socket = socket;
    this.#waiting = new Waiting(socket);
    this.localAddr = tcpAddress(socket.localAddress, socket.localPort);
    this.remoteAddr = tcpAddress(socket.remoteAddress, socket.remotePort);
    for (const event of ['readable', 'end', 'error', 'close']) socket.on(event, this.#waiting.wake);
  }

  async read(target: Uint8Array): Promise<number | null> {
    const socket = this.#open();
    if (target.length === 0) return 0;
    for (;;) {
      if (this.#isClosed) throw this.#errors.make('Interrupted', 'operation canceled');
      const bytes = socket.read(Math.min(target.length, socket.readableLength)) as Buffer | null;
      if (bytes !== null) {
        target.set(bytes);
        return bytes.length;
      }
      if (socket.errored) throw this.#errors.from(socket.errored);
      if (socket.readableEnded || socket.destroyed) return null;
      await this.#waiting.next();
    }
  }

  async write(bytes: Uint8Array): Promise<number> {
    const socket = this.#open();
    if (!socket.writable) throw this.#errors.from({ code: 'EPIPE', errno: -32 });
    const release = this.#context.realm.beginOperation();
    const error = await new Promise((resolve) => socket.write(Buffer.from(bytes), resolve));
    release();
    if (error) throw this.#errors.from(error);
    return bytes.length;
  }

  async closeWrite(): Promise<void> {
    const socket = this.#open();
    await new Promise<void>((resolve) => socket.end(resolve));
  }

  close(): void {
    this.#open().destroy();
    this.#isClosed = true;
    this.#waiting.wake();
  }

  [Symbol.dispose](): void {
    if (!this.#isClosed) this.close();
  }

  ref = (): void => this.#waiting.reference(true);
  unref = (): void => this.#waiting.reference(false);
  setNoDelay = (isOn = true): void => void this.#open().setNoDelay(isOn);
  setKeepAlive = (isOn = true): void => void this.#open().setKeepAlive(isOn);
  handshake = async (): Promise<object> => ({ alpnProtocol: null });

  #open(): Net.Socket {
    if (this.#isClosed) throw this.#errors.make('BadResource', 'Bad resource ID');
    return this.#socket;
  }
}

export function connect(
  context: ModuleContext,
  errors: DenoErrors,
  options: Endpoint & { readonly signal?: AbortSignal },
): Promise<Conn> {
  return new Promise((resolve, reject) => {
    checkTcp('Deno.connect', options);
    const { hostname: host = '127.0.0.1', port = 0, signal } = options;
    signal?.throwIfAborted();
    const socket = (context.module('net') as typeof Net).connect({
      host,
      port,
      allowHalfOpen: true,
    });
    const abort = (): void => {
      if (socket.connecting) socket.destroy();
      reject(signal?.reason);
    };
    signal?.addEventListener('abort', abort, { once: true });
    socket.once('connect', () => resolve(new Conn(context, errors, socket)));
    socket.once('error', (error) => reject(errors.from(error)));
  });
}

export function listen(context: ModuleContext, errors: DenoErrors, options: Endpoint): object {
  checkTcp('Deno.listen', options);
  const { hostname = '0.0.0.0' } = options;
  const server = (context.module('net') as typeof Net).createServer({ allowHalfOpen: true });
  const port = errors.translating(() => listenNow(server, options.port ?? 0, hostname));
  const waiting = new Waiting(server);
  const accepted: Conn[] = [];
  const closed = (): Error => errors.make('BadResource', 'Listener has been closed');
  server.on('connection', (socket) => {
    accepted.push(new Conn(context, errors, socket));
    waiting.wake();
  });
  const next = async (): Promise<Conn | undefined> => {
    while (server.listening && accepted.length === 0) await waiting.next();
    return accepted.shift();
  };
  const dispose = (): void => {
    if (server.listening) server.close();
    for (const conn of accepted.splice(0)) conn.close();
    waiting.wake();
  };
  return {
    addr: tcpAddress(hostname === 'localhost' ? '127.0.0.1' : hostname, port),
    accept: async () => (await next()) ?? Promise.reject(closed()),
    close() {
      if (!server.listening) throw errors.make('BadResource', 'Bad resource ID');
      dispose();
    },
    ref: () => waiting.reference(true),
    unref: () => waiting.reference(false),
    [Symbol.dispose]: dispose,
    async *[Symbol.asyncIterator]() {
      try {
        for (let conn = await next(); conn !== undefined; conn = await next()) yield conn;
      } finally {
        dispose();
      }
    },
  };
}

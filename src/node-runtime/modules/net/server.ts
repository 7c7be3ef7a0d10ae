/** net.Server: accepts connections on a port of the simulated machine. */

import type { EventEmitter } from 'node:events';
import type { Connection, ConnectionHandler, Listener } from '../../../host/network.ts';
import { addressOf } from '../addresses.ts';
import { checkObject, checkSignal } from '../arguments.ts';
import { callable } from '../callable.ts';
import { onRejection } from '../capture-rejections.ts';
import { codedError, type ModuleContext, systemError } from '../context.ts';
import { checkPort, listenArguments } from './options.ts';
import { handlerOf, type Socket, type SocketClass, type SocketOptions } from './socket.ts';

type Callback = (error?: Error) => void;

export interface Server extends EventEmitter {
  listening: boolean;
  maxConnections: number | undefined;
  listen(...values: unknown[]): this;
  close(callback?: Callback): this;
  address(): { address: string; family: string; port: number } | null;
  readonly door: Door;
}

interface Door {
  listener: Listener | null;
  readonly sockets: Set<Socket>;
  isClosing: boolean;
  isHeld: boolean;
  isReferenced: boolean;
  host: string;
}

export interface ServerOptions extends SocketOptions {
  readonly pauseOnConnect?: boolean;
  readonly noDelay?: boolean;
}

export type ServerClass = new (
  options?: ServerOptions | ((socket: Socket) => void),
  onConnection?: (socket: Socket) => void,
) => Server;

type Inside = Server & {
  readonly context: ModuleContext;
  readonly Socket: SocketClass;
  readonly options: ServerOptions;
};

export function makeServerClass(context: ModuleContext, Socket: SocketClass): ServerClass {
  const Emitter = context.module('events') as typeof EventEmitter;
  const initialize = (server: Server, first?: unknown, second?: unknown): void => {
    Reflect.apply(Emitter, server, []);
    const [options, listener] = typeof first === 'function' ? [{}, first] : [first ?? {}, second];
    checkObject('options', options);
    const door: Door = {
      listener: null,
      sockets: new Set(),
      isClosing: false,
      isHeld: false,
      isReferenced: true,
      host: '::',
    };
    Object.assign(server, { Socket, options, door, listening: false });
    if (typeof listener === 'function') server.on('connection', listener as () => void);
  };
  return callable('Server', Emitter, initialize, { ...methods, context });
}

/** The servers of each process, by the port that they last bound. */
const bound = new WeakMap<ModuleContext, Map<number, Server>>();

const portsOf = (context: ModuleContext): Map<number, Server> =>
  bound.get(context) ?? bound.set(context, new Map()).get(context)!;

const methods = {
  listen(this: Inside, ...values: unknown[]) {
    const [options, callback] = listenArguments(values);
    checkPort(options.port);
    if (this.door.listener !== null) {
      throw codedError('ERR_SERVER_ALREADY_LISTEN', 'Listen method has been called more than once');
    }
    if (callback !== null) this.once('listening', callback);
    this.door.isClosing = false;
    this.door.host = options.host === 'localhost' ? '127.0.0.1' : options.host || '::';
    checkSignal('options.signal', options.signal);
    if (options.signal?.aborted) this.context.realm.nextTick(() => this.close());
    else options.signal?.addEventListener('abort', () => this.close());
    hold(this);
    const { network } = this.context.host;
    const ports = portsOf(this.context);
    const isTaken = ports.get(options.port)?.address()?.port === options.port;
    this.door.listener = network.listen(
      options.port,
      (connection) => accepted(this, connection),
      (error) => this.context.realm.enter(() => ready(this, options.port, error)),
    );
    this.listening = !isTaken;
    if (!isTaken) ports.set(this.door.listener.port, this);
    return this;
  },

  close(this: Inside, callback?: Callback) {
    const { door } = this;
    if (door.listener === null) {
      const error = codedError('ERR_SERVER_NOT_RUNNING', 'Server is not running.');
      this.once('close', () => typeof callback === 'function' && callback(error));
      if (!door.isClosing) this.context.realm.nextTick(() => this.emit('close'));
      return this;
    }
    if (typeof callback === 'function') this.once('close', callback);
    door.listener.close();
    door.listener = null;
    door.isClosing = true;
    this.listening = false;
    letGo(this);
    closeIfEmpty(this);
    return this;
  },

  address(this: Inside) {
    const { listener, host } = this.door;
    if (listener === null || !this.listening) return null;
    const family = host.includes(':') ? 'IPv6' : 'IPv4';
    return { address: host, family, port: listener.port };
  },

  getConnections(this: Inside, callback: (error: Error | null, count: number) => void) {
    this.context.realm.nextTick(() => callback(null, this.door.sockets.size));
    return this;
  },

  ref(this: Inside) {
    this.door.isReferenced = true;
    if (this.door.listener !== null) hold(this);
    return this;
  },

  unref(this: Inside) {
    letGo(this);
    this.door.isReferenced = false;
    return this;
  },

  [onRejection](this: Inside, error: Error, event: string, socket: Socket) {
    if (event === 'connection') socket.destroy(error);
    else this.emit('error', error);
  },

  [Symbol.asyncDispose](this: Inside) {
    return new Promise<void>((resolve) => void this.close(() => resolve()));
  },
};

function ready(server: Inside, port: number, error: Error | null): void {
  if (server.door.listener === null) return;
  if (error === null) {
    server.emit('listening');
    return;
  }
  server.door.listener = null;
  server.listening = false;
  letGo(server);
  const about = `${server.door.host}:${port}`;
  const failure = systemError('listen', 'EADDRINUSE', '', { address: server.door.host, port });
  failure.message += `: address already in use ${about}`;
  server.emit('error', failure);
}

function accepted(server: Inside, connection: Connection): ConnectionHandler {
  const { context, door, options, maxConnections } = server;
  const { realm, host } = context;
  if (maxConnections !== undefined && door.sockets.size >= maxConnections) {
    connection.close();
    realm.enter(() => server.emit('drop', {}));
    return { onData() {}, onClose() {} };
  }
  realm.resetContext();
  const socket = new server.Socket(options);
  const [machine = '', port = '0'] = connection.peer.split(':');
  addressOf(machine, host.machine);
  socket.accept(connection, { machine, port: Number(port) });
  socket.server = server;
  door.sockets.add(socket);
  socket.once('close', () => {
    door.sockets.delete(socket);
    closeIfEmpty(server);
  });
  const handler = handlerOf(socket);
  realm.enter(() => {
    if (options.pauseOnConnect === true) {
      socket.pause();
      connection.pauseReading();
    }
    server.emit('connection', socket);
    if (!socket.destroyed && !socket.isPaused()) socket.read(0);
  });
  return handler;
}

function closeIfEmpty(server: Inside): void {
  const { door, context } = server;
  if (!door.isClosing || door.sockets.size > 0) return;
  door.isClosing = false;
  context.realm.nextTick(() => server.emit('close'));
}

function hold({ door, context }: Inside): void {
  if (door.isHeld || !door.isReferenced) return;
  door.isHeld = true;
  context.realm.retain(door, 'server');
}

function letGo({ door, context }: Inside): void {
  if (!door.isHeld) return;
  door.isHeld = false;
  context.realm.release(door);
}

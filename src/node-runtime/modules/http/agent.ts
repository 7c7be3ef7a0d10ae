/**
 * http.Agent: a pool of connections for each origin. It calls the methods that packages override:
 * `createSocket`, `createConnection`, `keepSocketAlive` and `reuseSocket`.
 */

import type { EventEmitter } from 'node:events';
import { RefusedError } from '../../loader/refused.ts';
import { invalidValue } from '../arguments.ts';
import { callable } from '../callable.ts';
import type { ModuleContext } from '../context.ts';
import type { Socket } from '../net/socket.ts';
import { listenTo } from './events.ts';
import type { ClientRequest } from './exchange.ts';
import type { Connect, OnSocket, RequestOptions } from './request-options.ts';

interface Settings {
  readonly keepAlive: boolean;
  readonly keepAliveMsecs: number;
  readonly maxSockets: number;
  readonly maxFreeSockets: number;
  readonly maxTotalSockets: number;
  readonly scheduling: string;
  readonly agentKeepAliveTimeoutBuffer: number;
}

interface AgentOptions {
  readonly defaultPort?: number;
  readonly proxyEnv?: object;
}

export interface Agent extends EventEmitter, Settings {
  readonly defaultPort: number;
  readonly protocol: string;
  readonly options: RequestOptions;
  /** By origin: sockets in use, free sockets, and requests that wait for one. */
  readonly sockets: Record<string, Socket[]>;
  readonly freeSockets: Record<string, Socket[]>;
  readonly requests: Record<string, ClientRequest[]>;
  totalSocketCount: number;
  createConnection: Connect;
  getName(options: RequestOptions): string;
  addRequest(request: ClientRequest, options: RequestOptions): void;
  createSocket(request: ClientRequest, options: RequestOptions, ready: OnSocket): void;
  removeSocket(socket: Socket, options: RequestOptions): void;
  keepSocketAlive(socket: Socket): boolean;
  reuseSocket(socket: Socket, request: ClientRequest): void;
}

export type AgentClass = new (options?: Partial<Settings> & RequestOptions) => Agent;
type Pooled = Socket & { _httpMessage?: ClientRequest | null };

export function makeAgentClass({ module }: ModuleContext): AgentClass {
  const Emitter = module('events') as typeof EventEmitter;
  const initialize = (agent: Agent, given?: Partial<Settings> & AgentOptions): void => {
    const proxies = Object.entries(given?.proxyEnv ?? {});
    if (proxies.some(([name, value]) => /^https?_proxy$/i.test(name) && value))
      throw new RefusedError(
        'the option proxyEnv of http.Agent',
        'give the machine no proxy in its env',
      );
    Reflect.apply(Emitter, agent, []);
    const options = { noDelay: true, ...given, path: null };
    const { scheduling = 'lifo', maxTotalSockets = Infinity, keepAlive = false } = options;
    if (!/^[lf]ifo$/.test(scheduling)) {
      throw invalidValue('scheduling', scheduling, "must be one of: 'fifo', 'lifo'");
    }
    Object.assign(agent, {
      ...{ options, protocol: 'http:', scheduling, maxTotalSockets, keepAlive },
      defaultPort: options.defaultPort ?? 80,
      agentKeepAliveTimeoutBuffer: options.agentKeepAliveTimeoutBuffer ?? 1000,
      ...{ sockets: {}, freeSockets: {}, requests: {}, totalSocketCount: 0 },
      keepAliveMsecs: options.keepAliveMsecs || 1000,
      maxSockets: options.maxSockets || Class.defaultMaxSockets,
      maxFreeSockets: options.maxFreeSockets || 256,
    });
    agent.on('free', (socket, of) => onFree(agent, socket, of));
  };
  const { createConnection } = module('net') as Agent;
  const members = { ...methods, createConnection };
  const Class = Object.assign(callable('Agent', Emitter, initialize, members), {
    defaultMaxSockets: Infinity,
  });
  return Class;
}

/** `createConnection` may return the socket, call back with it, or do both. */
export function connectWith(
  owner: { readonly createConnection?: Connect },
  options: RequestOptions,
  ready: OnSocket,
): void {
  let isDone = false;
  const once: OnSocket = (error, socket) => {
    if (isDone) return;
    isDone = true;
    ready(error, socket);
  };
  const socket = owner.createConnection?.({ ...options, path: null }, once);
  if (socket) once(null, socket);
}

const methods: ThisType<Agent> = {
  getName({ host, port, localAddress, family }: RequestOptions = {}) {
    const version = family === 4 || family === 6 ? `:${family}` : '';
    return `${host || 'localhost'}:${port || ''}:${localAddress || ''}${version}`;
  },

  addRequest(request: ClientRequest, given: RequestOptions) {
    const options = { ...given, ...this.options };
    const name = this.getName(options);
    const living = this.freeSockets[name]?.filter((socket) => !socket.destroyed);
    const free = living?.at(this.scheduling === 'fifo' ? 0 : -1);
    if (free !== undefined) {
      take(this.freeSockets, name, free);
      put(this.sockets, name, free);
      this.reuseSocket(free, request);
      request.onSocket(free);
    } else if (hasRoom(this, name)) open(this, request, options);
    else put(this.requests, name, request);
  },

  createSocket(_request: ClientRequest, options: RequestOptions, ready: OnSocket) {
    const name = this.getName(options);
    const probes = this.keepAlive && {
      keepAlive: true,
      keepAliveInitialDelay: this.keepAliveMsecs,
    };
    connectWith(this, { ...options, ...probes }, (error, socket) => {
      if (error || !socket) return ready(error);
      put(this.sockets, name, socket);
      this.totalSocketCount++;
      const remove = (): void => {
        detach();
        this.totalSocketCount--;
        this.removeSocket(socket, options);
      };
      const detach = listenTo(socket, {
        free: () => this.emit('free', socket, options),
        timeout: () => this.freeSockets[name]?.includes(socket) && socket.destroy(),
        close: remove,
        agentRemove: remove,
      });
      ready(null, socket);
    });
  },

  removeSocket(socket: Socket, options: RequestOptions) {
    const own = this.getName(options);
    take(this.sockets, own, socket);
    take(this.freeSockets, own, socket);
    for (const name of [own, ...Object.keys(this.requests)]) {
      const next = this.requests[name]?.[0];
      if (next === undefined || !hasRoom(this, name)) continue;
      take(this.requests, name, next);
      open(this, next, { ...next.requestOrigin.options, ...this.options });
    }
  },

  /** The socket expires a little before the timeout that the server announced. */
  keepSocketAlive(socket: Pooled) {
    const hint = /^timeout=(\d+)/.exec(`${socket._httpMessage?.res?.headers['keep-alive']}`);
    const limitMs =
      hint === null ? Infinity : Number(hint[1]) * 1000 - this.agentKeepAliveTimeoutBuffer;
    if (limitMs <= 0) return false;
    socket.setKeepAlive?.(true, this.keepAliveMsecs);
    socket.unref?.();
    socket.setTimeout?.(Math.min(this.options.timeout || 0, limitMs));
    return true;
  },

  reuseSocket(socket: Socket, request: ClientRequest) {
    request.reusedSocket = true;
    socket.off('error', ignoreError).ref?.();
  },

  destroy() {
    const lists = [...Object.values(this.freeSockets), ...Object.values(this.sockets)];
    for (const socket of lists.flat()) socket.destroy();
  },
};

/** A free socket that fails also closes, which removes it. */
function ignoreError(): void {}

const hasRoom = (agent: Agent, name: string): boolean =>
  (agent.sockets[name]?.length ?? 0) < agent.maxSockets &&
  agent.totalSocketCount < agent.maxTotalSockets;

function open(agent: Agent, request: ClientRequest, options: RequestOptions): void {
  agent.createSocket(request, options, (error, socket) => request.onSocket(socket, error));
}

function onFree(agent: Agent, socket: Pooled, options: RequestOptions): void {
  const name = agent.getName(options);
  const next = agent.requests[name]?.[0];
  if (socket.writable && next !== undefined) {
    take(agent.requests, name, next);
    next.onSocket(socket);
    return;
  }
  const blocksOthers =
    agent.totalSocketCount >= agent.maxTotalSockets && Object.keys(agent.requests).length > 0;
  const fits = !blocksOthers && (agent.freeSockets[name]?.length ?? 0) < agent.maxFreeSockets;
  const isReusable = socket.writable && agent.keepAlive && socket._httpMessage?.shouldKeepAlive;
  if (isReusable && fits && agent.keepSocketAlive(socket)) {
    socket._httpMessage = null;
    take(agent.sockets, name, socket);
    put(agent.freeSockets, name, socket.once('error', ignoreError));
  } else socket.destroy();
}

function put<T>(lists: Record<string, T[]>, name: string, value: T): void {
  lists[name] ??= [];
  lists[name].push(value);
}

function take<T>(lists: Record<string, T[]>, name: string, value: T): void {
  const index = lists[name]?.indexOf(value) ?? -1;
  if (index >= 0) lists[name]?.splice(index, 1);
  if (lists[name]?.length === 0) delete lists[name];
}

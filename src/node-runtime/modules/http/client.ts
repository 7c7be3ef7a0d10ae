/** http.ClientRequest up to the moment at which it has a socket. exchange.ts does the rest. */
import { currentCause, withCause } from '../../probe/current-site.ts';
import { abortError, invalidType } from '../arguments.ts';
import { callable } from '../callable.ts';
import { codedError, type ModuleContext } from '../context.ts';
import type { Socket } from '../net/socket.ts';
import { type Agent, type AgentClass, connectWith } from './agent.ts';
import { publish } from './events.ts';
import { type ClientRequest, Exchange, hangUp } from './exchange.ts';
import { fixHead } from './head.ts';
import { fieldsOf } from './headers.ts';
import { emitClose, type OutgoingClass, withSocket } from './outgoing.ts';
import { type RequestOptions, requestArguments } from './request-options.ts';

export type RequestClass = new (...values: unknown[]) => ClientRequest;

export function makeRequestClass(context: ModuleContext, Base: OutgoingClass): RequestClass {
  const initialize = (request: ClientRequest, ...values: unknown[]): void => {
    Reflect.apply(Base, request, []);
    const [{ signal, ...given }, onResponse] = requestArguments(values);
    const usual = (given._defaultAgent ??
      (context.module('http') as { globalAgent: Agent }).globalAgent) as Agent;
    const agent = agentOf(given, usual);
    const [protocol, expected] = [given.protocol || usual.protocol, agent?.protocol];
    // Proxy agents guess their protocol from Node's own frames in the stack, which are not here.
    if (agent && Object.hasOwn(agent, 'protocol') && expected && protocol !== expected) {
      const message = `Protocol "${protocol}" not supported. Expected "${expected}"`;
      throw codedError('ERR_INVALID_PROTOCOL', message, {}, TypeError);
    }
    const isOwn = agent && Object.hasOwn(agent, 'defaultPort');
    const defaultPort = given.defaultPort || (isOwn ? agent : usual).defaultPort;
    const host = given.hostname || given.host || 'localhost';
    const options = { ...given, protocol, host, port: given.port || defaultPort };
    const method = (given.method || 'GET').toUpperCase();
    Object.assign(request, { agent, protocol, host, method, path: given.path || '/', res: null });
    Object.assign(request, { aborted: false, reusedSocket: false, timeout: given.timeout });
    const restoreContext = context.realm.bind(() => {});
    const origin = { context, options, restoreContext, cause: currentCause() };
    Object.defineProperty(request, 'requestOrigin', { value: origin });
    request.useChunkedEncodingByDefault = !/^(GET|HEAD|DELETE|OPTIONS|TRACE|CONNECT)$/.test(method);
    request.shouldKeepAlive = Boolean(agent?.keepAlive) || Number.isFinite(agent?.maxSockets);
    setHeaders(request, options, defaultPort);
    if (onResponse) request.once('response', onResponse as () => void);
    request.once('prefinish', () => publish(context, 'http.client.request.start', { request }));
    if (signal) abortOn(signal, request);
    if (agent) agent.addRequest(request, options);
    else connectWith(options, options, (error, socket) => request.onSocket(socket, error));
  };
  return callable('ClientRequest', Base, initialize, methods);
}

function agentOf({ agent, createConnection }: RequestOptions, usual: Agent): Agent | undefined {
  if (agent === false) return new (usual.constructor as AgentClass)();
  if (agent === undefined || agent === null) return createConnection ? undefined : usual;
  if (typeof (agent as Agent).addRequest === 'function') return agent as Agent;
  throw invalidType('options.agent', 'one of Agent-like Object, undefined, or false', agent);
}

const firstLine = ({ method, path }: ClientRequest): string => `${method} ${path} HTTP/1.1`;

function setHeaders(request: ClientRequest, options: RequestOptions, defaultPort: number): void {
  const { headers, host, port, auth, setDefaultHeaders = true } = options;
  const { setHost = setDefaultHeaders, uniqueHeaders } = options;
  request.outgoing.uniqueHeaders = uniqueHeaders;
  if (!setDefaultHeaders) {
    for (const name of ['connection', 'content-length', 'transfer-encoding'])
      request.outgoing.removed.add(name);
  }
  if (Array.isArray(headers)) {
    fixHead(request, firstLine(request), fieldsOf(headers));
    return;
  }
  for (const [name, value] of fieldsOf(headers)) request.setHeader(name, value);
  if (setHost && !request.getHeader('host')) {
    const name = /^[^[]*:.*:/.test(`${host}`) ? `[${host}]` : `${host}`;
    request.setHeader('Host', Number(port) === defaultPort ? name : `${name}:${port}`);
  }
  if (auth && !request.hasHeader('authorization')) {
    request.setHeader('Authorization', `Basic ${Buffer.from(auth).toString('base64')}`);
  }
  if (request.hasHeader('expect')) request.flushHeaders();
}

function abortOn(signal: AbortSignal, request: ClientRequest): void {
  const abort = (): void => void request.destroy(abortError(signal));
  if (signal.aborted) abort();
  else signal.addEventListener('abort', abort, { once: true });
  request.once('close', () => signal.removeEventListener('abort', abort));
}

/** The request was destroyed while it waited, or there is no socket for it. */
function fail(request: ClientRequest, socket?: Socket, cause?: Error | null): void {
  const error = cause ?? request.errored ?? (request.aborted ? null : hangUp());
  request.destroyed = true;
  if (request.agent && socket?.destroyed === false) socket.emit('free');
  else socket?.destroy();
  if (error) request.emit('error', error);
  emitClose(request);
}

const methods: ThisType<ClientRequest> = {
  onSocket(socket?: Socket, error?: Error | null) {
    const { context, restoreContext, cause } = this.requestOrigin;
    // A socket can fail before the next tick.
    let failure = error;
    const onError = (early: Error): void => {
      failure = early;
    };
    socket?.on('error', onError);
    context.realm.nextTick(() => {
      restoreContext();
      socket?.off('error', onError);
      if (this.destroyed || failure || !socket) fail(this, socket, failure);
      else withCause(cause, () => new Exchange(this, socket).begin());
    });
  },

  _implicitHeader() {
    fixHead(this, firstLine(this));
  },

  abort() {
    if (!this.aborted) this.outgoing.realm.nextTick(() => this.emit('abort'));
    this.aborted = true;
    this.destroy();
  },

  destroy(error?: Error) {
    if (this.destroyed) return this;
    this.destroyed = true;
    this.errored = error;
    this.res?._dump();
    this.socket?.destroy(error);
    return this;
  },

  /** Unlike the option `timeout`, it does not cover the time to connect. */
  setTimeout(delayMs: number, callback?: () => void) {
    if (this.res?.readableEnded) return this;
    if (callback) this.once('timeout', callback);
    withSocket(this, (socket) => {
      if (socket.connecting) socket.once('connect', () => socket.setTimeout(delayMs));
      else socket.setTimeout(delayMs);
    });
    return this;
  },

  clearTimeout(callback?: () => void) {
    this.setTimeout(0, callback);
  },

  setNoDelay() {},

  setSocketKeepAlive(enable?: boolean, initialDelayMs?: number) {
    withSocket(this, (socket) => socket.setKeepAlive?.(enable, initialDelayMs));
  },
};

/** http.IncomingMessage: a request as the server has it, or a response as the client has it. */
import type { Readable } from 'node:stream';
import { callable } from '../callable.ts';
import type { ModuleContext } from '../context.ts';
import type { Socket } from '../net/socket.ts';
import type { Streams } from '../stream.ts';
import { fieldsOf } from './headers.ts';
import { headersOf, type MessageHead } from './parse.ts';

export interface IncomingMessage extends Readable {
  socket: Socket | null;
  readonly headers: Record<string, string | string[]>;
  readonly rawHeaders: readonly string[];
  readonly rawTrailers: readonly string[];
  readonly method: string | null;
  readonly httpVersion: string;
  complete: boolean;
  aborted: boolean;
  _consuming: boolean;
  _dumped: boolean;
  /** Discards the rest of the body. */
  _dump(): void;
}

export type IncomingClass = new (socket: Socket) => IncomingMessage;

const ended = new WeakSet<IncomingMessage>();
const detachers = new WeakMap<IncomingMessage, () => void>();

/** From now on, the end of the connection does not abort the message's `signal`. */
export function endExchange(message: IncomingMessage): void {
  ended.add(message);
  detachers.get(message)?.();
}

export function makeIncomingClass({ module, realm, globals }: ModuleContext): IncomingClass {
  const signals = new WeakMap<IncomingMessage, AbortSignal>();
  /** It aborts if the connection closes before the exchange has ended. */
  const signalOf = (message: IncomingMessage): AbortSignal => {
    const controller = new (globals.AbortController as typeof AbortController)();
    const abort = (): void => {
      if (!ended.has(message)) controller.abort();
    };
    if (message.aborted || message.socket?.destroyed) abort();
    else message.socket?.once('close', abort);
    detachers.set(message, () => message.socket?.off('close', abort));
    return controller.signal;
  };
  const { Readable } = module('stream') as Streams;
  const initialize = (message: IncomingMessage, socket: Socket): void => {
    Reflect.apply(Readable, message, [{ highWaterMark: socket?.readableHighWaterMark }]);
    Object.assign(message, {
      ...{ socket, client: socket, headers: {}, rawHeaders: [], trailers: {}, rawTrailers: [] },
      ...{ method: null, url: '', statusCode: null, statusMessage: null, httpVersion: null },
      ...{ complete: false, aborted: false, _consuming: false, _dumped: false },
    });
  };
  const methods: ThisType<IncomingMessage> = {
    get connection() {
      return this.socket;
    },
    set connection(socket: Socket | null) {
      this.socket = socket;
    },
    get signal() {
      return signals.getOrInsertComputed(this, signalOf);
    },
    set signal(signal: AbortSignal) {
      signals.set(this, signal);
    },
    get headersDistinct() {
      return distinct(this.rawHeaders);
    },
    get trailersDistinct() {
      return distinct(this.rawTrailers);
    },

    _read() {
      if (this.readableFlowing !== null || this.readableDidRead) this._consuming = true;
      if (this.socket?.readable) this.socket.resume();
    },

    /** A message that is destroyed before it was read takes its connection with it. */
    _destroy(error: Error | null, done: (error: Error | null) => void) {
      if (!this.readableEnded || !this.complete) {
        this.aborted = true;
        this.emit('aborted');
        this.socket?.destroy?.(error ?? undefined);
      }
      realm.nextTick(() => done(this.listenerCount('error') === 0 ? null : error));
    },

    _dump() {
      this._dumped = true;
      this.removeAllListeners('data').resume();
    },

    setTimeout(delayMs: number, callback?: () => void) {
      if (callback) this.on('timeout', callback);
      this.socket?.setTimeout(delayMs);
      return this;
    },
  };
  return callable('IncomingMessage', Readable, initialize, methods);
}

function distinct(raw: readonly string[]): object {
  const lists = Object.create(null);
  for (const [name, value] of fieldsOf(raw)) {
    lists[name.toLowerCase()] = [...(lists[name.toLowerCase()] ?? []), value];
  }
  return lists;
}

/** The properties that a message takes from its head. */
export const headProperties = (head: MessageHead, joinsDuplicates?: boolean): object => ({
  rawHeaders: head.headers,
  headers: headersOf(head.headers, joinsDuplicates),
  httpVersionMajor: head.versionMajor,
  httpVersionMinor: head.versionMinor,
  httpVersion: `${head.versionMajor}.${head.versionMinor}`,
  upgrade: head.upgrade,
  ...(head.method
    ? { method: head.method, url: head.url }
    : { statusCode: head.statusCode, statusMessage: head.statusMessage }),
});

export function pushBody(message: IncomingMessage | null, bytes: Uint8Array): void {
  if (message && !message._dumped && !message.push(Buffer.from(bytes))) message.socket?.pause();
}

export function endBody(message: IncomingMessage, rawTrailers: readonly string[]): void {
  Object.assign(message, { complete: true, rawTrailers, trailers: headersOf(rawTrailers) });
  if (message.method === null) endExchange(message);
  message.push(null);
}

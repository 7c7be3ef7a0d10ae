/**
 * http.OutgoingMessage: the body of a request or response on its way to a socket. As in Node it is
 * not a Writable: `finish` means that the socket took every byte, and its owner emits `close`.
 */

import type { EventEmitter } from 'node:events';
import type { Realm } from '../../process/realm.ts';
import { invalidType } from '../arguments.ts';
import { callable } from '../callable.ts';
import { onRejection } from '../capture-rejections.ts';
import { codedError, type ModuleContext } from '../context.ts';
import type { Socket } from '../net/socket.ts';
import { type HeaderState, headerMethods } from './headers.ts';

export type Done = (error?: Error | null) => void;

interface State extends HeaderState {
  readonly realm: Realm;
  readonly wallMs: () => number;
  /** Output that waits for a socket. */
  readonly queue: [Uint8Array, Done | undefined][];
  queuedBytes: number;
  /** The length of the body, if it is known, and the bytes written so far. */
  length: number | null;
  written: number;
  /** The connection closes after this message. */
  isLast: boolean;
  keepAliveHint: string;
  rejectsBody: boolean;
  /** The values of each of these headers share one line. */
  uniqueHeaders?: readonly string[] | undefined;
}

const fields = {
  socket: null as Socket | null,
  _header: null as string | null,
  errored: null as Error | null | undefined,
  ...{ writable: true, finished: false, destroyed: false, closed: false, writableNeedDrain: false },
  ...{ shouldKeepAlive: true, sendDate: false, chunkedEncoding: false, strictContentLength: false },
  ...{ useChunkedEncodingByDefault: true, maxRequestsOnConnectionReached: false },
  ...{ _hasBody: true, _headerSent: false, writableCorked: 0, writableObjectMode: false },
  // node:stream recognizes the class by these.
  ...{ _closed: false, _defaultKeepAlive: true, _removedConnection: false, _removedContLen: false },
};

type Members = typeof fields & typeof headerMethods;

export interface OutgoingMessage extends EventEmitter, Members {
  readonly outgoing: State;
  readonly writableLength: number;
  readonly writableFinished: boolean;
  readonly writableHighWaterMark: number;
  /** Fixes the head where the caller has not. Packages wrap `writeHead` to have the last word. */
  _implicitHeader(): void;
  _writeRaw(data: string | Uint8Array, encoding?: BufferEncoding, done?: Done): boolean;
  _send(data: string | Uint8Array, encoding?: BufferEncoding, done?: Done): boolean;
  flushHeaders(): void;
  uncork(): void;
  end(...values: unknown[]): this;
  destroy(error?: Error): this;
}

export type OutgoingClass = new () => OutgoingMessage;

export function makeOutgoingClass({ module, realm, host }: ModuleContext): OutgoingClass {
  const Stream = module('stream') as new () => object;
  const initialize = (message: OutgoingMessage): void => {
    Reflect.apply(Stream, message, []);
    const outgoing: State = {
      ...{ realm, wallMs: () => host.clock.wallMs(), headers: new Map(), removed: new Set() },
      ...{ trailers: '', queue: [], queuedBytes: 0, length: null, written: 0, isLast: false },
      ...{ keepAliveHint: '', rejectsBody: false },
    };
    Object.defineProperty(Object.assign(message, fields), 'outgoing', { value: outgoing });
  };
  return callable('OutgoingMessage', Stream, initialize, methods);
}

const methods: ThisType<OutgoingMessage> = {
  ...headerMethods,
  get connection() {
    return this.socket;
  },
  set connection(socket: Socket | null) {
    this.socket = socket;
  },
  get headersSent() {
    return Boolean(this._header);
  },
  get writableEnded() {
    return this.finished;
  },
  get writableFinished() {
    return this.finished && this.writableLength === 0;
  },
  get writableLength() {
    return this.outgoing.queuedBytes + (this.socket?.writableLength ?? 0);
  },
  get writableHighWaterMark() {
    return this.socket?.writableHighWaterMark ?? 16_384;
  },

  write(chunk: unknown, ...rest: unknown[]) {
    const [bytes, done] = [bytesOf(chunk, rest[0]), callbackIn(rest)];
    if (this.finished || this.destroyed) return refuseLate(this, done);
    const { socket } = this;
    if (socket !== null && !socket.writableCorked) {
      socket.cork();
      this.outgoing.realm.nextTick(() => socket.uncork());
    }
    const hasRoom = sendBody(this, bytes, done, false);
    if (!hasRoom) this.writableNeedDrain = true;
    return hasRoom;
  },

  end(...values: unknown[]) {
    const [[chunk, encoding], done] = [values, callbackIn(values)];
    const hasData = Boolean(chunk) && typeof chunk !== 'function';
    if (this.finished) {
      const text = 'Cannot call end after a stream was finished';
      if (hasData) refuseLate(this, done);
      else if (this.writableFinished) done?.(codedError('ERR_STREAM_ALREADY_FINISHED', text));
      else if (done) this.once('finish', done);
      return this;
    }
    const bytes = bytesOf(hasData ? chunk : '', encoding);
    if (!this._header) this.outgoing.length = bytes.length;
    this.socket?.cork();
    sendBody(this, bytes, undefined, true);
    if (done) this.once('finish', done);
    const last = this.chunkedEncoding ? `0\r\n${this.outgoing.trailers}\r\n` : '';
    this._send(last, 'latin1', () => this.emit('finish'));
    this.finished = true;
    this.writableCorked = 0;
    for (let left = this.socket?.writableCorked ?? 0; left > 0; left--) this.socket?.uncork();
    if (this.socket !== null) this.emit('prefinish');
    return this;
  },

  _send(data: string | Uint8Array, encoding?: BufferEncoding, done?: Done) {
    if (this._headerSent || !this._header) return this._writeRaw(data, encoding, done);
    this._headerSent = true;
    const parts = [Buffer.from(this._header, 'latin1'), bytesOf(data, encoding)];
    return this._writeRaw(Buffer.concat(parts), undefined, done);
  },

  /** Output for a peer that is gone is dropped without a callback. */
  _writeRaw(data: string | Uint8Array, encoding?: BufferEncoding, done?: Done) {
    const bytes = bytesOf(data, encoding);
    if (this.socket?.destroyed) return false;
    if (this.socket?.writable) return this.socket.write(bytes, done);
    this.outgoing.queue.push([bytes, done]);
    this.outgoing.queuedBytes += bytes.length;
    return this.writableLength < this.writableHighWaterMark;
  },

  flushHeaders() {
    if (!this._header) this._implicitHeader();
    this._send('');
  },

  cork() {
    this.writableCorked++;
    this.socket?.cork();
  },

  uncork() {
    if (this.writableCorked > 0) this.writableCorked--;
    this.socket?.uncork();
  },

  setTimeout(delayMs: number, callback?: () => void) {
    if (callback) this.on('timeout', callback);
    withSocket(this, (socket) => socket.setTimeout(delayMs));
    return this;
  },

  [onRejection](error: Error) {
    this.destroy(error);
  },

  destroy(error?: Error) {
    if (this.destroyed) return this;
    this.destroyed = true;
    this.errored = error;
    withSocket(this, (socket) => socket.destroy(error));
    return this;
  },
};

const callbackIn = (values: readonly unknown[]): Done | undefined =>
  values.find((value) => typeof value === 'function') as Done | undefined;

function bytesOf(chunk: unknown, encoding: unknown): Uint8Array {
  if (chunk instanceof Uint8Array) return chunk;
  if (chunk === null) {
    throw codedError(
      'ERR_STREAM_NULL_VALUES',
      'May not write null values to stream',
      {},
      TypeError,
    );
  }
  if (typeof chunk !== 'string') {
    throw invalidType('chunk', 'of type string or an instance of Buffer or Uint8Array', chunk);
  }
  return Buffer.from(chunk, (typeof encoding === 'string' ? encoding : 'utf8') as BufferEncoding);
}

function sendBody(
  message: OutgoingMessage,
  bytes: Uint8Array,
  done: Done | undefined,
  isEnd: boolean,
): boolean {
  const state = message.outgoing;
  if (!message._header) message._implicitHeader();
  if (!message._hasBody) {
    if (state.rejectsBody && bytes.length > 0) {
      const text = 'Adding content for this request method or response status is not allowed.';
      throw codedError('ERR_HTTP_BODY_NOT_ALLOWED', text);
    }
    if (done) state.realm.nextTick(done);
    return true;
  }
  const total = state.written + bytes.length;
  const excess = total - (state.length ?? total);
  if (message.strictContentLength && (isEnd ? excess !== 0 : excess > 0)) {
    const text = `The body has ${total} bytes, but Content-Length is ${state.length}`;
    throw codedError('ERR_HTTP_CONTENT_LENGTH_MISMATCH', text);
  }
  state.written = total;
  if (!message.chunkedEncoding || bytes.length === 0) return message._send(bytes, undefined, done);
  const parts = [Buffer.from(`${bytes.length.toString(16)}\r\n`), bytes, Buffer.from('\r\n')];
  return message._send(Buffer.concat(parts), undefined, done);
}

function refuseLate(message: OutgoingMessage, done: Done | undefined): false {
  const error = message.finished
    ? codedError('ERR_STREAM_WRITE_AFTER_END', 'write after end')
    : codedError('ERR_STREAM_DESTROYED', 'Cannot call write after a stream was destroyed');
  message.outgoing.realm.nextTick(() => {
    done?.(error);
    if (!message.destroyed) message.emit('error', error);
  });
  return false;
}

export function withSocket(message: OutgoingMessage, run: (socket: Socket) => void): void {
  if (message.socket) run(message.socket);
  else message.once('socket', run);
}

/** Gives the message its socket, and sends what has waited for it. */
export function attach(message: OutgoingMessage, socket: Socket): void {
  const { finished, outgoing } = message;
  message.socket = Object.assign(socket, { _httpMessage: message });
  socket.cork();
  outgoing.queuedBytes = 0;
  for (const [bytes, done] of outgoing.queue.splice(0)) message._writeRaw(bytes, undefined, done);
  message.emit('socket', socket);
  socket.uncork();
  if (finished) message.emit('prefinish');
  else if (!socket.writableNeedDrain) emitDrain(message);
}

export function emitDrain(message: OutgoingMessage | undefined): void {
  if (!message?.writableNeedDrain || message.finished) return;
  message.writableNeedDrain = false;
  message.emit('drain');
}

export function emitClose(message: OutgoingMessage): void {
  if (message.closed) return;
  Object.assign(message, { destroyed: true, closed: true, _closed: true }).emit('close');
}

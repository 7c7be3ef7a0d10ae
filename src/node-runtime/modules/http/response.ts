/** http.ServerResponse. Test helpers such as Fastify's `inject` use it without a server. */
import { checkInteger, checkObject } from '../arguments.ts';
import { callable } from '../callable.ts';
import { codedError } from '../coded-error.ts';
import type { Socket } from '../net/socket.ts';
import { fixHead } from './head.ts';
import {
  alreadySent,
  fieldsOf,
  forbiddenCharacter,
  type HeaderInput,
  headerLines,
  type Value,
} from './headers.ts';
import type { IncomingMessage } from './incoming.ts';
import {
  attach,
  type Done,
  emitClose,
  type OutgoingClass,
  type OutgoingMessage,
} from './outgoing.ts';
import { statusTexts } from './status-texts.ts';

export interface ServerResponse extends OutgoingMessage {
  statusCode: number;
  statusMessage: string | undefined;
  req: IncomingMessage;
  _sent100: boolean;
  _expect_continue?: boolean;
  writeHead(status: number, headers?: HeaderInput): this;
  writeContinue(): void;
  assignSocket(socket: Socket): void;
  detachSocket(socket: Socket): void;
}

export type ResponseClass = new (request: IncomingMessage) => ServerResponse;

export function makeResponseClass(Base: OutgoingClass): ResponseClass {
  const initialize = (response: ServerResponse, req: IncomingMessage): void => {
    Reflect.apply(Base, response, []);
    Object.assign(response, { req, sendDate: true, _sent100: false });
    response._hasBody = req.method !== 'HEAD';
    if (req.httpVersion !== '1.0') return;
    response.useChunkedEncodingByDefault = /\bchunked\b/i.test(`${req.headers.te}`);
    response.shouldKeepAlive = false;
  };
  return callable('ServerResponse', Base, initialize, methods);
}

function onSocketClose(this: { _httpMessage: OutgoingMessage | null }): void {
  if (this._httpMessage) emitClose(this._httpMessage);
}

const methods: ThisType<ServerResponse> = {
  statusCode: 200,
  statusMessage: undefined,

  writeHead(given: number, reason?: string | HeaderInput, headers?: HeaderInput) {
    if (this._header) throw alreadySent('write');
    const status = given | 0;
    if (status < 100 || status > 999) {
      const message = `Invalid status code: ${given}`;
      throw codedError('ERR_HTTP_INVALID_STATUS_CODE', message, {}, RangeError);
    }
    this.statusCode = status;
    if (typeof reason === 'string') this.statusMessage = reason;
    else this.statusMessage ||= statusTexts[status] ?? 'unknown';
    if (forbiddenCharacter.test(this.statusMessage)) {
      throw codedError('ERR_INVALID_CHAR', 'Invalid character in statusMessage', {}, TypeError);
    }
    const fields = fieldsOf(typeof reason === 'string' ? headers : (headers ?? reason));
    // Without an earlier `setHeader`, Node sends the fields as given and does not store them.
    const merges = this.outgoing.headers.size > 0;
    if (merges) for (const [name, value] of fields) this.setHeader(name, value);
    if (status === 204 || status === 304 || status < 200) this._hasBody = false;
    if (this._expect_continue && !this._sent100) this.shouldKeepAlive = false;
    fixHead(this, `HTTP/1.1 ${status} ${this.statusMessage}`, merges ? undefined : fields);
    return this;
  },

  _implicitHeader() {
    this.writeHead(this.statusCode);
  },

  writeContinue(done?: Done) {
    this._sent100 = true;
    this._writeRaw('HTTP/1.1 100 Continue\r\n\r\n', 'latin1', done);
  },

  writeProcessing(done?: Done) {
    this._writeRaw('HTTP/1.1 102 Processing\r\n\r\n', 'latin1', done);
  },

  writeInformation(status: number, headers?: HeaderInput, done?: Done) {
    if (this._header) throw alreadySent('write');
    const reason = statusTexts[checkInteger('statusCode', status, 100, 199)] ?? 'unknown';
    const lines = headerLines(fieldsOf(headers));
    return this._writeRaw(`HTTP/1.1 ${status} ${reason}\r\n${lines}\r\n`, 'latin1', done);
  },

  writeEarlyHints(hints: Record<string, Value>, done?: Done) {
    checkObject('hints', hints);
    const { link, ...others } = hints;
    const Link = [link].flat().join(', ');
    const lines = headerLines(fieldsOf({ Link, ...others }));
    if (Link !== '') this._writeRaw(`HTTP/1.1 103 Early Hints\r\n${lines}\r\n`, 'latin1', done);
  },

  assignSocket(socket: Socket) {
    attach(this, socket.on('close', onSocketClose));
  },

  detachSocket(socket: Socket) {
    Object.assign(socket, { _httpMessage: null }).off('close', onSocketClose);
    this.socket = null;
  },
};

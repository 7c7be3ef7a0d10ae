/** One connection of an http.Server. Handlers run as requests arrive; responses leave in order. */
import type { EventEmitter } from 'node:events';
import { type Cause, withCause } from '../../probe/current-site.ts';
import { codedError, type ModuleContext } from '../context.ts';
import type { Socket } from '../net/socket.ts';
import { listenTo, publish } from './events.ts';
import {
  endBody,
  endExchange,
  headProperties,
  type IncomingClass,
  type IncomingMessage,
  pushBody,
} from './incoming.ts';
import { emitClose, emitDrain } from './outgoing.ts';
import { type MessageHead, MessageParser, type ParserOptions } from './parse.ts';
import type { ResponseClass, ServerResponse } from './response.ts';
import { statusTexts } from './status-texts.ts';

export interface MessageClasses {
  readonly IncomingMessage: IncomingClass;
  readonly ServerResponse: ResponseClass;
}

/** Properties of the server, by Node's names. Times are in milliseconds, and 0 means no limit. */
export interface ServerSettings extends ParserOptions {
  timeout: number;
  readonly keepAliveTimeout: number;
  /** The server waits this much longer than it announces, for a request that is on its way. */
  readonly keepAliveTimeoutBuffer: number;
  readonly shouldUpgradeCallback: ((request: IncomingMessage) => boolean) | undefined;
  readonly uniqueHeaders: readonly string[] | undefined;
  readonly headersTimeout: number;
  readonly requestTimeout: number;
  readonly connectionsCheckingInterval: number;
  readonly maxRequestsPerSocket: number;
  readonly httpAllowHalfOpen: boolean;
  readonly requireHostHeader: boolean;
  readonly rejectNonStandardBodyWrites: boolean;
}

type Owner = EventEmitter & ServerSettings & { readonly served: Set<ServedConnection> };

const errorStatus: Readonly<Record<string, number>> = {
  HPE_HEADER_OVERFLOW: 431,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
};

export class ServedConnection {
  readonly socket: Socket;
  readonly #context: ModuleContext;
  readonly #server: Owner;
  readonly #classes: MessageClasses;
  readonly #parser: MessageParser;
  readonly #detach: () => void;
  /** Unfinished responses, oldest first. The first one has the socket. */
  readonly #responses: ServerResponse[] = [];
  #reading: IncomingMessage | null = null;
  /** Under a probe, the handling of the request that is being read. */
  #cause: Cause | null = null;
  #upgrade: IncomingMessage | null = null;
  /** When the request that is arriving began. Null between requests. */
  #startMs: number | null;
  #requestCount = 0;
  #isKeptAlive = false;
  #lastError: Error | null = null;

  constructor(context: ModuleContext, server: Owner, classes: MessageClasses, socket: Socket) {
    this.socket = Object.assign(socket, { server });
    if (socket.wire) socket.wire.closesGently = true;
    this.#context = context;
    this.#server = server;
    this.#classes = classes;
    this.#startMs = context.uptime.nowMs();
    const events = {
      onBegin: () => {
        this.#startMs = context.uptime.nowMs();
      },
      onHead: (head: MessageHead) => this.#onHead(head),
      onBody: (bytes: Uint8Array) => this.#handling(() => pushBody(this.#reading, bytes)),
      onEnd: (trailers: readonly string[]) => {
        this.#handling(() => this.#reading && endBody(this.#reading, trailers));
        this.#reading = null;
        this.#startMs = null;
        if (this.#upgrade === null) socket.resume();
      },
    };
    this.#parser = new MessageParser('request', events, server);
    if (server.timeout > 0) socket.setTimeout?.(server.timeout);
    this.#detach = listenTo(socket, {
      data: (bytes: Buffer) => this.#onData(bytes),
      end: () => this.#onEnd(),
      drain: () => emitDrain(this.#responses[0]),
      error: (error: Error) => this.#onError(error),
      timeout: () => {
        const asked = [this.#reading, this.#responses[0], server] as (EventEmitter | null)[];
        if (!asked.map((one) => one?.emit('timeout', socket)).includes(true)) socket.destroy();
      },
      close: () => {
        server.served.delete(this);
        for (const { req } of this.#responses) req.destroy(codedError('ECONNRESET', 'aborted'));
      },
    });
  }

  get isIdle(): boolean {
    return this.#startMs === null && this.#responses[0]?.finished !== false;
  }

  checkDeadline(): void {
    if (this.#startMs === null) return;
    const { requestTimeout, headersTimeout } = this.#server;
    const limits = this.#reading === null ? [requestTimeout, headersTimeout] : [requestTimeout];
    const ageMs = this.#context.uptime.nowMs() - this.#startMs;
    if (!limits.some((limit) => limit > 0 && ageMs > limit)) return;
    this.#startMs = null;
    this.#onError(codedError('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'));
  }

  #onData(bytes: Buffer): void {
    const read = this.#parser.execute(bytes);
    const { socket } = this;
    if (read instanceof Error) this.#onError(read);
    else if (this.#upgrade !== null) {
      this.#detach();
      this.#server.served.delete(this);
      Object.assign(socket, { readableFlowing: null });
      const event = this.#upgrade.method === 'CONNECT' ? 'connect' : 'upgrade';
      if (!this.#server.emit(event, this.#upgrade, socket, bytes.subarray(read))) socket.destroy();
    }
  }

  #onEnd(): void {
    const [error, last] = [this.#parser.finish(), this.#responses.at(-1)];
    if (error !== undefined) this.#onError(error);
    else if (this.#server.httpAllowHalfOpen && last) last.outgoing.isLast = true;
    else this.socket.end();
  }

  #onError(error: Error & { code?: string }): void {
    const { socket } = this;
    // Destroying the socket with the error emits it again.
    if (error === this.#lastError) return;
    this.#lastError = error;
    if (this.#server.emit('clientError', error, socket)) return;
    const status = errorStatus[error.code ?? ''] ?? 400;
    if (socket.writable && !this.#responses[0]?._headerSent) {
      socket.write(`HTTP/1.1 ${status} ${statusTexts[status]}\r\nConnection: close\r\n\r\n`);
    }
    socket.destroy(error);
  }

  #onHead(head: MessageHead): boolean | 'upgrade' {
    const [server, socket] = [this.#server, this.socket];
    const request = new this.#classes.IncomingMessage(socket);
    Object.assign(request, headProperties(head, server.joinDuplicateHeaders));
    if (this.#isKeptAlive) socket.setTimeout?.(server.timeout || 0);
    this.#isKeptAlive = false;
    this.#reading = request;
    const upgrades = (): boolean =>
      server.shouldUpgradeCallback?.(request) ?? server.listenerCount('upgrade') > 0;
    if (head.method === 'CONNECT' || (head.upgrade && upgrades())) {
      this.#upgrade = request;
      return 'upgrade';
    }
    const response = new this.#classes.ServerResponse(Object.assign(request, { upgrade: false }));
    response.shouldKeepAlive = head.shouldKeepAlive;
    response.outgoing.uniqueHeaders = server.uniqueHeaders;
    response.outgoing.rejectsBody = server.rejectNonStandardBodyWrites;
    if (server.keepAliveTimeout > 0) {
      const most = server.maxRequestsPerSocket > 0 ? `, max=${server.maxRequestsPerSocket}` : '';
      const seconds = Math.floor(server.keepAliveTimeout / 1000);
      response.outgoing.keepAliveHint = `timeout=${seconds}${most}`;
    }
    const exchange = { request, response, socket, server };
    publish(this.#context, 'http.server.request.start', exchange);
    if (this.#responses.push(response) === 1) response.assignSocket(socket);
    response.once('finish', () => {
      publish(this.#context, 'http.server.response.finish', exchange);
      this.#onFinish(request, response);
    });
    const { machine, port } = socket.wire?.peer ?? {};
    const { probe } = this.#context.realm;
    this.#cause = probe?.requested(head.method, `${machine}:${port}`, [request, response]) ?? null;
    this.#handling(() => {
      if (request.httpVersion === '1.1') this.#dispatch(request, response);
      else server.emit('request', request, response);
    });
    return false;
  }

  #handling(task: () => void): void {
    if (this.#cause === null) task();
    else withCause(this.#cause, task);
  }

  #dispatch(request: IncomingMessage, response: ServerResponse): void {
    const server = this.#server;
    const { host, expect } = request.headers;
    const left = (server.maxRequestsPerSocket || Infinity) - ++this.#requestCount;
    response.maxRequestsOnConnectionReached = left <= 0;
    if (host === undefined && server.requireHostHeader) {
      response.writeHead(400, { Connection: 'close' }).end();
    } else if (left < 0) {
      server.emit('dropRequest', request, this.socket);
      response.writeHead(503).end();
    } else if (expect === undefined) server.emit('request', request, response);
    else if (/\b100-continue\b/i.test(`${expect}`)) {
      response._expect_continue = true;
      if (server.emit('checkContinue', request, response)) return;
      response.writeContinue();
      server.emit('request', request, response);
    } else if (!server.emit('checkExpectation', request, response)) response.writeHead(417).end();
  }

  #onFinish(request: IncomingMessage, response: ServerResponse): void {
    const { socket } = this;
    this.#responses.shift();
    if (!request._consuming && !request.readableDidRead && !request.readableFlowing)
      request._dump();
    endExchange(request);
    response.detachSocket(socket);
    this.#context.realm.nextTick(() => emitClose(response));
    const [next] = this.#responses;
    if (response.outgoing.isLast) (socket.destroySoon ?? socket.end).call(socket);
    else if (next !== undefined) next.assignSocket(socket);
    else if (this.#server.keepAliveTimeout > 0) {
      socket.setTimeout?.(this.#server.keepAliveTimeout + this.#server.keepAliveTimeoutBuffer);
      this.#isKeptAlive = true;
    }
  }
}

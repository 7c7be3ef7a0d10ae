/** A client request on its socket: reads the response, then frees or closes the socket. */
import type { Cause } from '../../probe/current-site.ts';
import { codedError, type ModuleContext } from '../context.ts';
import type { Socket } from '../net/socket.ts';
import { listenTo, publish } from './events.ts';
import {
  endBody,
  headProperties,
  type IncomingClass,
  type IncomingMessage,
  pushBody,
} from './incoming.ts';
import { attach, emitClose, emitDrain, type OutgoingMessage } from './outgoing.ts';
import { type MessageHead, MessageParser } from './parse.ts';
import type { RequestOptions } from './request-options.ts';

export interface ClientRequest extends OutgoingMessage {
  readonly method: string;
  readonly path: string;
  readonly agent: object | undefined;
  readonly timeout: number | undefined;
  readonly maxHeadersCount?: number;
  readonly requestOrigin: {
    readonly context: ModuleContext;
    readonly options: RequestOptions;
    /** Switches to the async context in which the request was made. */
    restoreContext(): void;
    /** The call that made the request. Another call may free the socket that it waits for. */
    readonly cause: Cause | null;
  };
  res: IncomingMessage | null;
  aborted: boolean;
  reusedSocket: boolean;
  onSocket(socket?: Socket, error?: Error | null): void;
  setTimeout(delayMs: number, callback?: () => void): this;
}

export const hangUp = (): Error => codedError('ECONNRESET', 'socket hang up');

export class Exchange {
  readonly #request: ClientRequest;
  readonly #socket: Socket;
  readonly #context: ModuleContext;
  readonly #parser: MessageParser;
  #hasUpgraded = false;
  #hasFailed = false;
  #hasTimedOut = false;
  #detach = (): void => {};

  constructor(request: ClientRequest, socket: Socket) {
    const {
      requestOrigin: { context, options },
      maxHeadersCount,
    } = request;
    this.#request = request;
    this.#socket = socket;
    this.#context = context;
    const events = {
      onHead: (head: MessageHead) => this.#onHead(head),
      onBody: (bytes: Uint8Array) => request.res?.complete || pushBody(request.res, bytes),
      onEnd: (trailers: readonly string[]) => {
        if (request.res?.complete === false) endBody(request.res, trailers);
        if (!this.#hasUpgraded) socket.resume();
      },
    };
    this.#parser = new MessageParser('response', events, { ...options, maxHeadersCount });
  }

  begin(): void {
    const [request, socket] = [this.#request, this.#socket];
    // A reused socket takes the async context of this request. A custom stream has no `wire`.
    if (socket.wire)
      Object.assign(socket.wire, { enter: this.#context.realm.entrance(), closesGently: true });
    this.#detach = listenTo(socket, {
      data: (bytes: Buffer) => this.#onData(bytes),
      drain: () => emitDrain(request),
      error: (error: Error) => this.#fail(error),
      end: () => {
        this.#parser.finish();
        socket.destroy();
      },
      close: () => this.#onClose(),
      timeout: () => {
        if (!this.#hasTimedOut) request.emit('timeout');
        this.#hasTimedOut = true;
        request.res?.emit('timeout');
      },
    });
    if (request.timeout !== undefined) socket.setTimeout?.(request.timeout);
    attach(request, socket);
  }

  #fail(error: Error): void {
    const request = this.#request;
    this.#hasFailed = true;
    this.#socket.destroy();
    publish(this.#context, 'http.client.request.error', { request, error });
    request.emit('error', error);
  }

  #onData(bytes: Buffer): void {
    const [request, socket] = [this.#request, this.#socket];
    const read = this.#parser.execute(bytes);
    if (read instanceof Error) this.#fail(read);
    else if (this.#hasUpgraded) {
      this.#detach();
      socket.emit('agentRemove');
      Object.assign(socket, { readableFlowing: null, _httpMessage: null });
      const event = request.method === 'CONNECT' ? 'connect' : 'upgrade';
      if (!request.emit(event, request.res, socket, bytes.subarray(read))) socket.destroy();
      emitClose(request);
    }
  }

  #onClose(): void {
    const request = this.#request;
    request.destroyed = true;
    if (request.res?.complete === false) request.res.destroy(codedError('ECONNRESET', 'aborted'));
    else if (request.res === null && !this.#hasFailed) this.#fail(hangUp());
    emitClose(request);
  }

  #onHead(head: MessageHead): boolean | 'upgrade' {
    const request = this.#request;
    if (request.res !== null) {
      // A second response to one request.
      this.#socket.destroy();
      return true;
    }
    const { statusCode } = head;
    const properties = headProperties(head, request.requestOrigin.options.joinDuplicateHeaders);
    if (statusCode >= 100 && statusCode < 200 && statusCode !== 101) {
      if (statusCode === 100) request.emit('continue');
      request.emit('information', properties);
      return true;
    }
    const { IncomingMessage } = this.#context.module('http') as { IncomingMessage: IncomingClass };
    const response = Object.assign(new IncomingMessage(this.#socket), properties, { req: request });
    request.res = response;
    this.#hasUpgraded = head.upgrade || request.method === 'CONNECT';
    if (this.#hasUpgraded) return 'upgrade';
    request.shouldKeepAlive &&= head.shouldKeepAlive;
    publish(this.#context, 'http.client.response.finish', { request, response });
    // A response that nobody reads keeps its socket, which can exhaust the agent's pool.
    response.on('end', () => {
      if (!request.shouldKeepAlive)
        (this.#socket.destroySoon ?? this.#socket.end).call(this.#socket);
      else if (request.writableFinished) this.#free(response);
      else request.once('finish', () => this.#free(response));
    });
    if (request.aborted || !request.emit('response', response)) response._dump();
    return request.method === 'HEAD' || statusCode === 304 || statusCode === 204;
  }

  #free(response: IncomingMessage): void {
    const [request, socket] = [this.#request, this.#socket];
    if (socket.destroyed) return;
    this.#detach();
    socket.setTimeout?.(0);
    request.destroyed = true;
    response.socket = null;
    this.#context.realm.nextTick(() => {
      emitClose(request);
      socket.emit('free');
    });
  }
}

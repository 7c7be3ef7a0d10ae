/**
 * Decodes the connections that an HTTP server accepts. A request of a service to which the
 * server responds with a 2xx status is a write.
 */

import type { Connection } from '../../../host/network.ts';
import { headersOf } from '../../../node-runtime/modules/http/parse.ts';
import type { ServiceContext } from '../../context/context.ts';
import type { ServiceProcess } from '../../observed/processes.ts';
import type { Store, Write } from '../../observed/writes.ts';
import { Reading } from '../decoding/reading.ts';
import type { HostSubscriber } from '../intercept.ts';
import { HttpDecoder, type HttpExchange, type HttpRequestFrame, otherBytes } from './decoder.ts';

export interface WrittenResponse {
  readonly status: number;
  readonly connection: Connection;
  /** Sends the bytes that begin the response. The listener must call it, unless it drops them. */
  send(): void;
}

/** The requests of one connection from a service. A server can respond before one has ended. */
class Requests {
  readonly #open = new Map<HttpExchange, { body: Uint8Array[]; write?: Write; status?: number }>();
  readonly #writeOf: (exchange: HttpExchange, body: string) => Write;
  readonly #onAccepted: (write: Write) => void;

  constructor(
    writeOf: (exchange: HttpExchange, body: string) => Write,
    onAccepted: (write: Write) => void,
  ) {
    this.#writeOf = writeOf;
    this.#onAccepted = onAccepted;
  }

  onRequest({ exchange, part }: HttpRequestFrame): void {
    if (exchange === undefined || part === undefined) return;
    const known = this.#open.get(exchange) ?? { body: [] };
    this.#open.set(exchange, known);
    known.body.push(...part.body);
    if (part.isEnd) known.write = this.#writeOf(exchange, Buffer.concat(known.body).toString());
    this.#settle(exchange);
  }

  onStatus(exchange: HttpExchange, status: number): void {
    Object.assign(this.#open.get(exchange) ?? {}, { status });
    this.#settle(exchange);
  }

  #settle(exchange: HttpExchange): void {
    const { write, status } = this.#open.get(exchange) ?? {};
    if (write === undefined || status === undefined) return;
    this.#open.delete(exchange);
    if (status >= 200 && status < 300) this.#onAccepted(write);
  }
}

/** `server` is the process of a service, or the name of a dependency. */
export function servingHttp(
  context: ServiceContext,
  server: ServiceProcess | string,
  onResponse: (response: WrittenResponse) => void = ({ send }) => send(),
): HostSubscriber {
  const { effects, processes } = context;
  const isService = typeof server !== 'string';
  const host = isService ? server.service : server;
  return {
    accept(next, connection) {
      const client = processes.on(connection.peer.split(':')[0]!)[0]?.service;
      if (client === undefined && !isService) return {};
      const base = (): string => new URL(`http://${host}:${connection.port}`).origin;
      const store = (): Store =>
        isService ? effects.writes.of('service', base()) : effects.writes.of('dependency', host);
      const writeOf = ({ method, target, message }: HttpExchange, value: string): Write => {
        const topic = `${base()}${target.startsWith('/') ? target : '/'}`;
        const pairs = Object.entries(headersOf(message.headers));
        const headers = Object.fromEntries(pairs.map(([name, text]) => [name, String(text)]));
        const [origin, name] = [effects.originOfPeer(connection.peer), new URL(topic).pathname];
        return { origin, name, type: method, record: { topic, value, headers } };
      };
      const onAccepted = (write: Write): void => {
        if (!(isService && server.wasKilled)) store().add(write);
      };
      const requests = client === undefined ? undefined : new Requests(writeOf, onAccepted);
      /** The messages of a WebSocket are no HTTP requests, so they hide no write. */
      let isWebSocket = false;
      const reading = new Reading(new HttpDecoder(host), (bytes) => {
        if (client === undefined || isWebSocket) return;
        const message = `${client} sent ${host} something other than HTTP/1.1, so its writes are unknown`;
        if (bytes === otherBytes) store().problem ??= message;
        else store().unread ??= `a connection from ${client} to ${host} carried ${bytes}`;
      });
      return {
        onData(bytes) {
          for (const { frame } of reading.requests(bytes)) if (frame) requests?.onRequest(frame);
          next.onData(bytes);
        },
        write(bytes) {
          const begun: { exchange: HttpExchange | undefined; status: number }[] = [];
          for (const { frame } of reading.responses(bytes)) {
            const { exchange, status = 0 } = frame ?? {};
            if (status >= 200) begun.push({ exchange, status });
            if (status === 101)
              isWebSocket = /websocket/i.test(
                `${headersOf(exchange?.message.headers ?? []).upgrade}`,
              );
          }
          if (begun[0] === undefined) return next.write(bytes);
          let hasRoom = true;
          const send = (): void => {
            for (const { exchange, status } of begun)
              if (exchange) requests?.onStatus(exchange, status);
            hasRoom = next.write(bytes);
          };
          onResponse({ status: begun[0].status, connection, send });
          return hasRoom;
        },
      };
    },
  };
}

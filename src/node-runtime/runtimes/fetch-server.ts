/** An HTTP server whose handler takes a Request and returns a Response, on node:http. */
import type * as Http from 'node:http';
import type { AddressInfo } from 'node:net';
import type * as Undici from 'undici';
import { type ModuleContext, systemError } from '../modules/context.ts';
import { bodyOf, fetchClasses } from './fetch-classes.ts';

export interface FetchServerOptions {
  readonly port: number;
  readonly hostname: string;
  readonly isSecure: boolean;
  /** A connection without traffic is closed after this time. 0 means never. */
  readonly idleMs: number;
  /** Whether `request.signal` also aborts after a complete response, as in Deno. */
  readonly alwaysAborts?: boolean;
  /** Replaces values of the Content-Type header, whose defaults differ between runtimes. */
  readonly contentTypes?: ReadonlyMap<string, string>;
  /** It handles the errors of the user's code itself. */
  respond(request: Undici.Request, exchange: Exchange): Promise<Undici.Response>;
}

export interface Exchange {
  readonly socket: Http.IncomingMessage['socket'];
  /** Resolves when the response is sent or the connection is gone. */
  readonly completed: Promise<void>;
}

export interface FetchServer {
  readonly server: Http.Server;
  readonly port: number;
  readonly closed: Promise<void>;
  /** Requests whose response is not sent yet. */
  pending: number;
  /** Stops listening. `abruptly` also closes connections with a request in progress. */
  stop(abruptly: boolean): Promise<void>;
}

/** Throws EADDRINUSE at once, as Deno and Bun do. */
export function listenNow(server: import('node:net').Server, port: number, host: string): number {
  const address = server.listen(port, host).address() as AddressInfo | null;
  if (address !== null) return address.port;
  server.on('error', () => {});
  throw systemError('listen', 'EADDRINUSE', '');
}

export function serveFetch(context: ModuleContext, options: FetchServerOptions): FetchServer {
  const { createServer } = context.module('http') as typeof Http;
  const server = createServer({
    keepAliveTimeout: 0,
    requestTimeout: 0,
    headersTimeout: 0,
    requireHostHeader: false,
  });
  const sockets = new Set<Exchange['socket']>();
  server.on('connection', (one) => sockets.add(one.once('close', () => sockets.delete(one))));
  server.timeout = options.idleMs;
  const port = listenNow(server, options.port, options.hostname);
  const closed = new Promise<void>((resolve) => server.once('close', resolve));
  const served: FetchServer = {
    ...{ server, port, closed, pending: 0 },
    stop(abruptly) {
      if (server.listening) server.close();
      // Node waits for a connection that has sent no request yet.
      for (const socket of sockets) if (socket.bytesRead === 0) socket.destroy();
      if (abruptly) server.closeAllConnections();
      return closed;
    },
  };
  server.on('request', (incoming, outgoing) => {
    const aborter = new (context.globals.AbortController as typeof AbortController)();
    served.pending++;
    const completed = new Promise<void>((resolve) => {
      outgoing.once('close', () => {
        served.pending--;
        if (options.alwaysAborts || !outgoing.writableFinished) aborter.abort();
        if (!server.listening) context.realm.nextTick(() => server.closeIdleConnections());
        resolve();
      });
    });
    const origin = `${options.isSecure ? 'https' : 'http'}://${incoming.headers.host ?? `localhost:${port}`}`;
    const request = requestOf(context, incoming, origin, aborter.signal);
    if (request === null) outgoing.writeHead(400).end();
    else {
      options
        .respond(request, { socket: incoming.socket, completed })
        .then((response) => send(context, response, outgoing, options))
        .catch((error: unknown) => {
          logError(context, error);
          outgoing.destroy();
        });
    }
  });
  return served;
}

/** Prints an error of a handler. The end of the process and an escape are not the handler's. */
export function logError({ globals, realm }: ModuleContext, error: unknown): void {
  if ((error as Error | null)?.name === 'EscapeError') throw error;
  if (!realm.hasEnded) (globals.console as Console).error(error);
}

/** Null if the URL or the method is invalid. */
function requestOf(
  context: ModuleContext,
  incoming: Http.IncomingMessage,
  origin: string,
  signal: AbortSignal,
): Undici.Request | null {
  const { Request } = fetchClasses(context);
  const { Readable } = context.module('stream') as typeof import('node:stream');
  const { method = 'GET', url = '/', rawHeaders, headers: named } = incoming;
  const headers = rawHeaders.flatMap((name, at) => (at % 2 ? [] : [[name, rawHeaders[at + 1]]]));
  const isFramed = 'content-length' in named || 'transfer-encoding' in named;
  const hasBody = isFramed && method !== 'GET' && method !== 'HEAD';
  const body = hasBody ? Readable.toWeb(incoming) : null;
  try {
    const init = { method, headers, body, signal, duplex: 'half' } as Undici.RequestInit;
    return new Request(url.startsWith('/') ? origin + url : url, init);
  } catch {
    return null;
  }
}

async function send(
  context: ModuleContext,
  response: Undici.Response,
  outgoing: Http.ServerResponse,
  { contentTypes }: FetchServerOptions,
): Promise<void> {
  const body = bodyOf(context, response);
  outgoing.statusCode = response.status;
  for (const [name, value] of response.headers) outgoing.appendHeader(name, value);
  const type = contentTypes?.get(response.headers.get('content-type') ?? '');
  if (type !== undefined) outgoing.setHeader('content-type', type);
  if (!body) return void outgoing.end();
  if (body.length !== null) outgoing.setHeader('content-length', body.length);
  // The source is not consumed, so that one Response can serve a static route many times.
  if (typeof body.source === 'string' || body.source instanceof Uint8Array) {
    return void outgoing.end(body.source);
  }
  const reader = response.body!.getReader();
  const cancel = (): void => void reader.cancel().catch(() => {});
  if (outgoing.destroyed) return cancel();
  outgoing.once('close', cancel);
  outgoing.flushHeaders();
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const { value } = part;
    await new Promise((resolve) => outgoing.write(value, resolve));
  }
  outgoing.end();
}

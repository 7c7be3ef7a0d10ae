/** `Bun.serve`. */
import type { Request, Response } from 'undici';
import { RefusedError } from '../loader/refused.ts';
import { codedError, type ModuleContext } from '../modules/context.ts';
import { bodyOf, fetchClasses } from '../runtimes/fetch-classes.ts';
import { type Exchange, type FetchServer, logError, serveFetch } from '../runtimes/fetch-server.ts';
import { refusedMembers, refusing } from '../runtimes/unsupported.ts';
import { BunFile } from './file.ts';
import { matchRoute, type Routes } from './routes.ts';

type Handler = (request: Request, server: object) => unknown;

export interface ServeOptions {
  readonly port?: number | string;
  readonly hostname?: string;
  readonly unix?: string;
  readonly tls?: object;
  /** In seconds. */
  readonly idleTimeout?: number;
  readonly maxRequestBodySize?: number;
  readonly development?: unknown;
  readonly routes?: Routes;
  readonly static?: Routes;
  readonly fetch?: Handler;
  readonly error?: (error: unknown) => unknown;
}

const contentTypes = new Map([
  ['application/json', 'application/json;charset=utf-8'],
  ['text/plain;charset=UTF-8', 'text/plain;charset=utf-8'],
]);
const webSockets = 'upgrade publish subscriberCount';

export function serve(context: ModuleContext, given: ServeOptions): object {
  if (typeof given?.fetch !== 'function' && (given?.routes ?? given?.static) === undefined) {
    throw new TypeError('Bun.serve() needs either a routes object or a fetch handler');
  }
  if (given.unix !== undefined) throw new RefusedError('Bun.serve with unix', 'use a TCP port');
  const { env } = context.process;
  const { hostname, idleTimeout = 10, tls } = given;
  const sockets = new WeakMap<Request, Exchange['socket']>();
  let options = given;
  const served = listen(context, {
    port: Number(given.port ?? env.BUN_PORT ?? env.PORT ?? env.NODE_PORT ?? 3000),
    hostname: hostname ?? '0.0.0.0',
    contentTypes,
    isSecure: tls !== undefined,
    idleMs: idleTimeout * 1000,
    respond(request, { socket }) {
      sockets.set(request, socket);
      return respond(context, options, request, server);
    },
  });
  const protocol = tls === undefined ? 'http' : 'https';
  const server: object = {
    ...refusedMembers('server', [[webSockets, 'use the package ws on a node:http server']]),
    ...{ port: served.port, hostname: hostname ?? 'localhost', protocol, pendingWebSockets: 0 },
    url: new URL(`${protocol}://${hostname ?? 'localhost'}:${served.port}/`),
    development: Boolean(given.development ?? env.NODE_ENV !== 'production'),
    get pendingRequests() {
      return served.pending;
    },
    stop: (abruptly = false) => served.stop(abruptly),
    reload(next: ServeOptions) {
      options = { ...options, ...next };
      return server;
    },
    fetch: refusing('server.fetch', 'call fetch with the URL of the server'),
    requestIP(request: Request) {
      const socket = sockets.get(request);
      return socket
        ? { address: socket.remoteAddress, family: 'IPv4', port: socket.remotePort }
        : null;
    },
    timeout: (request: Request, seconds: number) =>
      void sockets.get(request)?.setTimeout(seconds * 1000),
    ref: () => void served.server.ref(),
    unref: () => void served.server.unref(),
    [Symbol.dispose]: () => void served.stop(true),
  };
  return server;
}

function exitWithError(this: { exitCode?: number }): void {
  this.exitCode ??= 1;
}

function listen(context: ModuleContext, options: Parameters<typeof serveFetch>[1]): FetchServer {
  try {
    return serveFetch(context, options);
  } catch (error) {
    if ((error as { code?: unknown }).code !== 'EADDRINUSE') throw error;
    const message = `Failed to start server. Is port ${options.port} in use?`;
    throw codedError('EADDRINUSE', message, { syscall: 'listen' });
  }
}

async function respond(
  context: ModuleContext,
  options: ServeOptions,
  request: Request,
  server: object,
): Promise<Response> {
  const { Response } = fetchClasses(context);
  const { routes = options.static ?? {}, maxRequestBodySize = 128 * 1024 * 1024 } = options;
  if (Number(request.headers.get('content-length')) > maxRequestBodySize) {
    return new Response(null, { status: 413 });
  }
  const match = matchRoute(routes, request.method, new URL(request.url).pathname);
  if (match !== null) {
    const cookies = refusing('request.cookies', 'read the Cookie header');
    Object.assign(request, { params: match.params, cookies });
  }
  const target =
    match?.target ?? options.fetch?.bind(options) ?? new Response(null, { status: 404 });
  try {
    if (target instanceof Blob) return new Response(target);
    if (target instanceof Response) return target.clone();
    const response = await (target as Handler)(request, server);
    if (response instanceof Response) {
      const source = bodyOf(context, response)?.source;
      // A missing file is an error of the handler, so it must show before the status is sent.
      if (source instanceof BunFile && source.size === 0) await source.bytes();
      return response;
    }
    logError(context, new TypeError('Expected a Response object'));
    return new Response(null, { status: 204 });
  } catch (error) {
    const handled = await Promise.resolve(error)
      .then(options.error?.bind(options))
      .catch(() => null);
    if (handled instanceof Response) return handled;
    logError(context, error);
    // Bun keeps serving, and reports the error in its exit code if it ends by itself.
    if (!context.process.listeners('beforeExit').includes(exitWithError)) {
      context.process.on('beforeExit', exitWithError);
    }
    return new Response('Something went wrong!', { status: 500 });
  }
}

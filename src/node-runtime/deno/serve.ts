/** `Deno.serve`. */
import type { Request, Response } from 'undici';
import type { ModuleContext } from '../modules/context.ts';
import { fetchClasses } from '../runtimes/fetch-classes.ts';
import { type Exchange, logError, serveFetch } from '../runtimes/fetch-server.ts';
import type { DenoErrors } from './errors.ts';
import { checkTcp, type Endpoint, tcpAddress } from './net.ts';

type Handler = (request: Request, info: object) => unknown;

interface ServeOptions extends Endpoint {
  readonly handler?: Handler;
  readonly signal?: AbortSignal;
  readonly cert?: string;
  readonly onListen?: (address: object) => void;
  readonly onError?: (error: unknown) => unknown;
}

export function serve(context: ModuleContext, errors: DenoErrors, values: unknown[]): object {
  const options = (values.find((value) => typeof value === 'object') ?? {}) as ServeOptions;
  const handler = (values.find((value) => typeof value === 'function') ??
    options.handler) as Handler;
  if (typeof handler !== 'function') {
    throw new TypeError('Cannot serve HTTP requests: a handler function must be provided');
  }
  checkTcp('Deno.serve', options);
  const { hostname = '0.0.0.0', port = 8000, signal, onListen, cert } = options;
  const respond = responder(context, handler, options);
  const served = errors.translating(() =>
    serveFetch(context, {
      hostname,
      port,
      isSecure: cert !== undefined,
      idleMs: 0,
      alwaysAborts: true,
      respond,
    }),
  );
  const addr = tcpAddress(hostname, served.port);
  const shutdown = (): Promise<void> => served.stop(false);
  if (signal?.aborted) void served.stop(true);
  signal?.addEventListener('abort', () => void served.stop(true), { once: true });
  const url = `${cert === undefined ? 'http' : 'https'}://${hostname}:${served.port}/`;
  if (onListen === undefined) context.realm.output('stderr', `Listening on ${url}\n`);
  else onListen(addr);
  return {
    addr,
    finished: served.closed,
    shutdown,
    ref: () => void served.server.ref(),
    unref: () => void served.server.unref(),
    [Symbol.asyncDispose]: shutdown,
  };
}

function responder(context: ModuleContext, handler: Handler, { onError }: ServeOptions) {
  const checked = (value: unknown, from: string): Response => {
    if (!(value instanceof fetchClasses(context).Response)) {
      const expected = 'a response or a promise resolving to a response';
      throw new TypeError(`Return value from ${from} handler must be ${expected}`);
    }
    if (value.bodyUsed) throw new TypeError('The body of the Response has already been consumed');
    return value;
  };
  return async (request: Request, { socket, completed }: Exchange): Promise<Response> => {
    const remoteAddr = tcpAddress(socket.remoteAddress, socket.remotePort);
    try {
      try {
        return checked(await handler(request, { remoteAddr, completed }), 'serve');
      } catch (error) {
        if (onError === undefined) throw error;
        return checked(await onError(error), 'onError');
      }
    } catch (error) {
      logError(context, error);
      return new (fetchClasses(context).Response)(Buffer.from('Internal Server Error'), {
        status: 500,
      });
    }
  };
}

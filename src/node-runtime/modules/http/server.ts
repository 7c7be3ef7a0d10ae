/** http.Server: its settings, and the periodic check for clients that send too slowly. */

import { checkInteger, checkObject, outOfRange } from '../arguments.ts';
import { callable } from '../callable.ts';
import { onRejection } from '../capture-rejections.ts';
import type { ModuleContext } from '../context.ts';
import type { Server, ServerClass } from '../net/server.ts';
import type { Socket } from '../net/socket.ts';
import { refuseOptions } from '../refusals.ts';
import type { ServerResponse } from './response.ts';
import { type MessageClasses, ServedConnection, type ServerSettings } from './served-connection.ts';

type HttpServer = Server & ServerSettings & { readonly served: Set<ServedConnection> };
type Options = Partial<ServerSettings & MessageClasses>;

function settingsOf(options: Options): ServerSettings {
  checkObject('options', options);
  const { requestTimeout = 300_000, keepAliveTimeout = 5000, maxHeaderSize } = options;
  const { headersTimeout = Math.min(60_000, requestTimeout), insecureHTTPParser } = options;
  const { connectionsCheckingInterval = 30_000, requireHostHeader = true } = options;
  const { joinDuplicateHeaders, rejectNonStandardBodyWrites = false } = options;
  const { keepAliveTimeoutBuffer = 1000, shouldUpgradeCallback, uniqueHeaders } = options;
  refuseOptions('http.createServer', options, { optimizeEmptyRequests: 'leave it out in a trial' });
  const times = { requestTimeout, headersTimeout, keepAliveTimeout, connectionsCheckingInterval };
  for (const [name, value] of Object.entries(times)) checkInteger(name, value, 0);
  if (requestTimeout > 0 && headersTimeout > requestTimeout) {
    throw outOfRange('headersTimeout', '<= requestTimeout', headersTimeout);
  }
  return {
    ...{ ...times, timeout: 0, maxRequestsPerSocket: 0, httpAllowHalfOpen: false, maxHeaderSize },
    ...{ insecureHTTPParser, requireHostHeader, joinDuplicateHeaders, rejectNonStandardBodyWrites },
    maxHeadersCount: null,
    keepAliveTimeoutBuffer,
    shouldUpgradeCallback,
    uniqueHeaders,
  };
}

export function makeHttpServerClass(
  context: ModuleContext,
  defaults: MessageClasses,
  Base: ServerClass,
  event: 'connection' | 'secureConnection',
): ServerClass {
  const initialize = (server: HttpServer, first?: unknown, second?: unknown): void => {
    const [given, handler] = typeof first === 'function' ? [{}, first] : [first ?? {}, second];
    const options = given as Options;
    Reflect.apply(Base, server, [{ ...options, allowHalfOpen: true }]);
    Object.assign(server, settingsOf(options), { served: new Set() });
    const classes: MessageClasses = {
      IncomingMessage: options.IncomingMessage ?? defaults.IncomingMessage,
      ServerResponse: options.ServerResponse ?? defaults.ServerResponse,
    };
    if (handler) server.on('request', handler as () => void);
    server.on(event, (socket: Socket) => {
      server.served.add(new ServedConnection(context, server, classes, socket));
    });
    server.on('listening', () => {
      if (server.listening) context.realm.onListen?.(server.address()!.port, server);
      const check = (): void => {
        if (server.listening) for (const connection of server.served) connection.checkDeadline();
      };
      const timer = context.timers.setInterval(check, server.connectionsCheckingInterval).unref();
      server.once('close', () => timer.close());
    });
  };
  const methods: ThisType<HttpServer & { closeIdleConnections(): void }> = {
    setTimeout(delayMs: number, callback?: () => void) {
      this.timeout = delayMs;
      if (callback) this.on('timeout', callback);
      return this;
    },

    [onRejection](error: Error, name: string, subject: unknown, response: ServerResponse) {
      if (name !== 'request') Base.prototype[onRejection].call(this, error, name, subject);
      else if (response._header) response.destroy();
      else {
        response.outgoing.headers.clear();
        response.writeHead(500).end('Internal Server Error');
      }
    },

    closeAllConnections() {
      for (const { socket } of this.served) socket.destroy();
    },

    closeIdleConnections() {
      for (const { socket, isIdle } of this.served) if (isIdle) socket.destroy();
    },

    /** A connection that is busy now stays open after its response, until it times out. */
    close(callback?: () => void) {
      this.closeIdleConnections();
      return Base.prototype.close.call(this, callback);
    },
  };
  return callable('Server', Base, initialize, methods);
}

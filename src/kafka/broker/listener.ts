/** The listeners of one of a node's roles: servers with a table of APIs and the node's limits. */
import { assert } from '../../base/assert.ts';
import { msToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import type { NodeConfig } from '../config.ts';
import { listenersOf } from '../listeners.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { Intercept, OnFailure, Request, Server } from '../rpc/contract.ts';
import type { ListedApi } from '../rpc/served-api.ts';
import { startServer } from '../rpc/server.ts';
import { showTakenUp } from '../rpc/tap.ts';
import { Gate } from '../security/gate.ts';

const cannotListen = (port: number, error: Error): string =>
  `cannot listen on port ${port}: ${error.message}: stop what listens there, or take another port`;

export interface ListenerOptions {
  readonly role: 'broker' | 'controller';
  readonly config: NodeConfig;
  readonly image: MetadataImage;
  readonly served: readonly ListedApi[];
  readonly onFailure: OnFailure;
  readonly intercept: Intercept | null;
}

export type Listeners = Pick<Server, 'close'>;

/** `ready` gets null once all listeners accept connections, or the problem of each that cannot. */
export function startListeners(
  host: Host,
  { role, config, image, served, onFailure, intercept }: ListenerOptions,
  ready: (problem: string | null) => void,
): Listeners {
  const { settings, security } = config;
  const byKey = new Map(served.map((one) => [one.api.key, one]));
  const gate = new Gate(host, config, image);
  const serve = (request: Request): void => {
    const api = byKey.get(request.api.key);
    assert(api !== undefined, 'a server passes on only what is served');
    showTakenUp(host, request);
    const authorized = gate.authorize(request);
    if (authorized !== null) api.handle(authorized);
  };
  const handle = intercept === null ? serve : (request: Request): void => intercept(request, serve);
  const onTlsError = (peer: string, reason: string): void =>
    host.log('warn', `${peer} failed the TLS handshake: ${reason}`, peer);
  const listeners = [listenersOf(config)[role]].flat();
  let starting = listeners.length;
  let accepted = 0;
  const servers = listeners.map(({ name, port, bindHost }) =>
    startServer(
      host,
      {
        port,
        listener: role,
        listenerName: name,
        listen: { bindHost, tls: security?.listeners.get(name)?.tls, onTlsError },
        nextOrdinal: () => ++accepted,
        apis: byKey,
        maxRequestBytes: settings.socketRequestMaxBytes,
        maxConnections: settings.maxConnections,
        maxQueuedRequestsPerConnection: settings.queuedMaxRequestsPerConnection,
        maxQueuedRequestBytes: settings.queuedMaxRequestBytes,
        maxIdleUs: msToMicros(settings.connectionsMaxIdleMs),
        handle,
        open: (connection) => gate.open(connection, handle),
        onFailure,
      },
      (error) => {
        if (error !== null) ready(cannotListen(port, error));
        else if (--starting === 0) ready(null);
      },
    ),
  );
  return {
    close() {
      for (const server of servers) server.close();
    },
  };
}

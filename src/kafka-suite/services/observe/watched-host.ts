/** The host of a service's process, which also notes its exit and its traffic outside Kafka. */

import type { Micros } from '../../../base/ids.ts';
import { listeningForResponses } from '../../../dependencies/http/responses.ts';
import type { Host } from '../../../host/host.ts';
import type { ConnectionHandler, Network } from '../../../host/network.ts';
import { addressName } from '../../../services/machines/router.ts';
import type { ServiceProcess } from './processes.ts';

export interface HostWatch {
  readonly watched: ServiceProcess;
  now(): Micros;
  isBroker(host: string): boolean;
  /** Called when the process has written an HTTP response. */
  onResponse(): void;
  /** Called before the process ends. */
  onExit(code: number, reason: string): void;
}

export function watchedHost(host: Host, watch: HostWatch): Host {
  const { machine, clock, timers, random, disk, points, tap } = host;
  return {
    ...{ machine, clock, timers, random, disk, points, tap },
    network: watchedNetwork(host.network, watch),
    log: (level, message) => host.log(level, message),
    exit(code, reason) {
      watch.onExit(code, reason);
      host.exit(code, reason);
    },
  };
}

function watchedNetwork(network: Network, watch: HostWatch): Network {
  const { watched, now, isBroker } = watch;
  const listen = listeningForResponses(network, ({ connection, send }) => {
    send();
    if (watched.end !== null) return;
    watched.responses.set(connection.peer, now());
    watch.onResponse();
  });
  /** `address` is null for an accepted connection. */
  const noting = (handler: ConnectionHandler, address: string | null): ConnectionHandler => ({
    onOpen: () => handler.onOpen?.(),
    onDrain: () => handler.onDrain?.(),
    // A handler with this method keeps half-closed connections open.
    ...(handler.onEnd === undefined ? {} : { onEnd: () => handler.onEnd!() }),
    onData(bytes) {
      watched.workedUs = now();
      if (address === null) watched.hasEffect = true;
      handler.onData(bytes);
    },
    onClose(reason) {
      if (reason === 'refused' && address !== null) watched.refused.add(address);
      handler.onClose(reason);
    },
  });
  return {
    listen(port, accept, ready) {
      const listener = listen(port, (connection) => noting(accept(connection), null), ready);
      watched.ports.add(listener.port);
      return listener;
    },
    connect(address, handler) {
      watched.peers.add(address.host);
      const name = addressName(address, watched.machine);
      return network.connect(address, isBroker(address.host) ? handler : noting(handler, name));
    },
  };
}

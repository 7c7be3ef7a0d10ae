/** The process of the stand-in holds the keys, so it keeps running while its port is closed. */

import type { Connection, Listener, Network } from '../../host/network.ts';
import { kindWith } from '../../services/faults/kind.ts';
import type { ServiceTrial } from '../../services/machines/trial.ts';

export const warmRestart = kindWith<ServiceTrial['faultContext']>()({
  name: 'warm-restart',
  description:
    'the Redis stand-in closes its connections, and refuses new ones until the fault ends. ' +
    'It keeps its keys, and loses its scripts, subscriptions, blocked commands and open transactions',
  story: '% restarts|restart for ~, keeping keys but no scripts',
  harm: 'nothing',
  onClients: 'own',
  notGenerated: 'it needs the Redis stand-in',
  fields: {},
  unsupported: (_, { name }, { warmRestartable }) =>
    warmRestartable?.has(name)
      ? null
      : `${name} is not the Redis stand-in: target a redis() machine without real, or use restart`,
  inject({ machine, context: { warmRestarts } }) {
    const end = warmRestarts?.get(machine.name)?.();
    const restarted = Number(end !== undefined && machine.process !== null);
    return { end: () => end?.(), effect: () => ({ restarted }) };
  },
  messages: { restarted: 'restarted with its keys' },
});

/** The one port of a server, through all of its processes. Outages can overlap. */
export class ClosablePort {
  #outages = 0;
  #listener: Listener | undefined;
  #listenAgain: (() => Listener) | undefined;
  readonly #connections = new Set<Connection>();

  get isOpen(): boolean {
    return this.#outages === 0;
  }

  /** The network for a new process of the server. */
  on(network: Network): Network {
    this.#connections.clear();
    return {
      connect: (...values) => network.connect(...values),
      listen: (port, accept, ready) => {
        const tracking: typeof accept = (connection) => {
          const handler = accept(connection);
          this.#connections.add(connection);
          // A paused process accepts late.
          if (!this.isOpen) connection.close();
          return {
            ...handler,
            onClose: (reason) =>
              handler.onClose(this.#connections.delete(connection) ? reason : 'reset'),
          };
        };
        this.#listenAgain = () => network.listen(port, tracking, () => {});
        this.#listener = network.listen(port, tracking, ready);
        if (!this.isOpen) this.#listener.close();
        return this.#listener;
      },
    };
  }

  close(): void {
    this.#outages++;
    this.#listener?.close();
    for (const connection of this.#connections) connection.close();
    this.#connections.clear();
  }

  open(): void {
    if (--this.#outages === 0) this.#listener = this.#listenAgain?.();
  }
}

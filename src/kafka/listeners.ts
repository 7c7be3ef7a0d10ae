/** The named listeners of a node, as Kafka's `listeners` and `advertised.listeners` define them. */
import type { Address } from '../host/network.ts';

/** In the order of their ids on the wire. */
export const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
export type SecurityProtocol = (typeof securityProtocols)[number];

export interface ListenerConfig {
  readonly name: string;
  readonly protocol: SecurityProtocol;
  readonly port: number;
  /** The interface to bind. If absent, the host's default. */
  readonly bindHost?: string;
  /** What Metadata tells the clients of this listener. */
  readonly advertised: Address;
}

export interface NodeListeners {
  /** For clients. The first is also the inter-broker listener, and its port is `brokerPort`. */
  readonly broker: readonly ListenerConfig[];
  /** Its port is `controllerPort`. */
  readonly controller: ListenerConfig;
}

export const usesSasl = (protocol: SecurityProtocol): boolean => protocol.startsWith('SASL_');
export const usesTls = (protocol: SecurityProtocol): boolean => protocol.endsWith('SSL');

interface Ports {
  readonly listeners?: NodeListeners;
  readonly advertisedHost: string;
  readonly brokerPort: number;
  readonly controllerPort: number;
}

export function listenersOf(config: Ports): NodeListeners {
  const plain = (name: string, port: number): ListenerConfig => ({
    name,
    protocol: 'PLAINTEXT',
    port,
    advertised: { host: config.advertisedHost, port },
  });
  return (
    config.listeners ?? {
      broker: [plain('PLAINTEXT', config.brokerPort)],
      controller: plain('CONTROLLER', config.controllerPort),
    }
  );
}

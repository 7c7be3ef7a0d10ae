import type { NodeId } from '../base/ids.ts';
import type { Host } from '../host/host.ts';
import { KafkaClient } from '../kafka/client/client.ts';
import { asNode } from '../kafka/security/sasl/node-network.ts';
import { type Layout, listenersOf, localAddress } from './layout.ts';

/** The live cluster's own client. It connects to the inter-broker listener of these brokers. */
export function ownClient(
  layout: Layout,
  host: Host,
  clientId: string,
  brokers: readonly NodeId[],
): KafkaClient {
  const bootstrap = brokers.map((id) => localAddress(listenersOf(layout, id).broker[0]!));
  const { security } = layout;
  const tls = security?.listeners[0]?.tls;
  const secured = asNode(host, { secret: security?.nodeSecret, tlsFor: () => tls });
  return new KafkaClient({ host: secured, clientId, bootstrap });
}

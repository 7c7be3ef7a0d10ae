/** The host of a node, with outgoing connections that meet the security of the other nodes. */
import type { Host } from '../../host/host.ts';
import type { Address, TlsOptions } from '../../host/network.ts';
import type { NodeConfig } from '../config.ts';
import { listenersOf } from '../listeners.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { asNode } from './sasl/node-network.ts';

export function securedHost(host: Host, config: NodeConfig, image: MetadataImage): Host {
  const { security } = config;
  const { broker, controller } = listenersOf(config);
  const ofBrokers = security?.listeners.get(broker[0]?.name ?? '')?.tls;
  const ofControllers = security?.listeners.get(controller.name)?.tls;
  const secret = security?.nodeSecret;
  if ((secret ?? ofBrokers ?? ofControllers) === undefined) return host;
  // A node connects only to registered brokers and to controllers.
  const tlsFor = (address: Address): TlsOptions | undefined =>
    [...image.brokers.values()].some(
      ({ host, port }) => host === address.host && port === address.port,
    )
      ? ofBrokers
      : ofControllers;
  return asNode(host, { secret, tlsFor });
}

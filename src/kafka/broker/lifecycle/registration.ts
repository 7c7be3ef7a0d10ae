/** What a broker tells of itself when it registers. */

import type { BrokerEpoch, Uuid } from '../../../base/ids.ts';
import type { NodeConfig } from '../../config.ts';
import { listenersOf, securityProtocols } from '../../listeners.ts';
import type { brokerRegistrationApi } from '../../protocol/apis/62-broker-registration.ts';
import type { RequestInput } from '../../protocol/schema.ts';

export function registrationOf(
  config: NodeConfig,
  incarnationId: Uuid,
  logDirs: readonly Uuid[],
  previousBrokerEpoch: BrokerEpoch,
): RequestInput<typeof brokerRegistrationApi> {
  return {
    brokerId: config.nodeId,
    clusterId: config.clusterId,
    incarnationId,
    listeners: listenersOf(config).broker.map(({ name, advertised, protocol }) => ({
      name,
      ...advertised,
      securityProtocol: securityProtocols.indexOf(protocol),
    })),
    features: [],
    rack: config.rack,
    isMigratingZkBroker: false,
    logDirs,
    previousBrokerEpoch,
  };
}

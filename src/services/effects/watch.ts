/** Notes the peers and ports of a process, and its traffic outside the messaging system. */

import type { ServiceContext } from '../context/context.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import { addressName } from '../observed/router.ts';
import type { HostSubscriber } from './intercept.ts';

export function watching(
  watched: ServiceProcess,
  { now, messaging }: ServiceContext,
): HostSubscriber {
  return {
    onListen: (port) => watched.ports.add(port),
    accept: (next) => ({
      onData(bytes) {
        watched.workedUs = now();
        watched.hasEffect = true;
        next.onData(bytes);
      },
    }),
    connect(address) {
      watched.peers.add(address.host);
      if (messaging.isServer(address.host)) return undefined;
      return (next) => ({
        onData(bytes) {
          watched.workedUs = now();
          next.onData(bytes);
        },
        onClose(reason) {
          if (reason === 'refused') watched.refused.add(addressName(address, watched.machine));
          next.onClose(reason);
        },
      });
    },
  };
}

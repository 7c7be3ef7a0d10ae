/** Simulated TLS is a plain connection, so a real process cannot use it. */

import type { ServiceContext } from '../../context/context.ts';
import type { HostSubscriber } from '../../effects/intercept.ts';
import type { Services } from '../services.ts';

export const isReal = ({ processes, declared }: ServiceContext, machine: string): boolean =>
  Boolean(processes.on(machine)[0]?.log) || declared.get(machine)?.isCommand === true;

const isHandshake = (bytes: Uint8Array): boolean =>
  bytes[0] === 0x16 && bytes[1] === 3 && bytes[5] === 1;

/**
 * Makes a TLS handshake with a simulated machine end the trial as inconclusive. Otherwise the
 * service would be blamed for doing nothing.
 */
export const refusingTls = (services: Services, client: string): HostSubscriber => ({
  connect: (address) => (next) => {
    const [{ context }, { host }] = [services, address];
    let writes = 0;
    return {
      write(bytes) {
        // An unknown host is reported by its name.
        if (
          writes++ > 0 ||
          !isHandshake(bytes) ||
          isReal(context, host) ||
          !context.router.isReady(address, client)
        )
          return next.write(bytes);
        context.findings.inconclusive.push(
          `${client} connects to ${host} with TLS, which simulated machines do not offer to real processes: turn it off in env`,
        );
        services.isHopeless = true;
        return true;
      },
    };
  },
});

/**
 * Detects a real process that tries TLS with a simulated machine. That cannot work, because the
 * simulation replaces TLS with a plain connection.
 */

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
        // Pass on everything but a TLS handshake with a simulated machine that is ready. A
        // connection to an unknown host is reported elsewhere, with the host's name.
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

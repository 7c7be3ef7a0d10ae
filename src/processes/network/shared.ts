/** A process on the host's network. A loopback port of its own stands for each address it uses. */

import type { Socket } from 'node:net';
import type { Address } from '../../host/network.ts';
import { isLoopback } from '../../services/commands/wiring.ts';
import { addressName } from '../../services/observed/router.ts';
import { withoutPrivileges } from '../capabilities.ts';
import { loopback } from '../ports.ts';
import type { Namespace } from './namespace.ts';
import type { NetworkParts, ProcessNetwork } from './network.ts';

/** Without `files`, it has the host's files too. */
export async function sharedNetwork(
  parts: NetworkParts,
  files: Namespace | null,
): Promise<ProcessNetwork> {
  const { wiring, ports, real, served, launches } = parts;
  const local = new Map<string, Address>();
  const named = launches.flatMap((launch) => wiring.addressesIn(launch));
  for (const address of [...wiring.layout.brokers, ...named]) {
    if (local.has(addressName(address))) continue;
    const isOwn = isLoopback(address) && served.includes(address.port);
    const accept = (socket: Socket): void => parts.onConnect(address, socket);
    const port = isOwn ? real.port : await ports.listen(0, accept);
    local.set(addressName(address), { host: loopback, port: port! });
  }
  const localOf = (address: Address): Address | undefined => local.get(addressName(address));
  let isOpen = false;
  return {
    localOf,
    wired: (launch) => wiring.replace(launch, (address) => localOf(address)!),
    enter(words, cwd, env) {
      isOpen = false;
      return files?.enter(words, cwd, env) ?? [...withoutPrivileges(), ...words];
    },
    async openPorts() {
      isOpen ||= await ports.isOpen(real.port);
      return isOpen ? served : [];
    },
    connect: () => ports.connect(real.port),
    async close() {},
  };
}

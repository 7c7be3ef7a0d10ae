/** How one instance of a `command` reaches the simulated network, and is reached from it. */

import type { Socket } from 'node:net';
import type { Address } from '../../host/network.ts';
import type { Launch, Wiring } from '../../services/commands/wiring.ts';
import type { RealMachine } from '../../services/declared/command-fields.ts';
import type { Ports } from '../ports.ts';

export interface NetworkParts {
  readonly wiring: Wiring;
  readonly ports: Ports;
  readonly real: RealMachine;
  /** The ports at which the scenario expects the machine. */
  readonly served: readonly number[];
  /** With the addresses of the simulated network. */
  readonly launches: readonly Launch[];
  /** The process has connected to `address`. Without a socket, its own network has refused that. */
  onConnect(address: Address, socket: Socket | null): void;
}

export interface ProcessNetwork {
  /** Where the process reaches an address. Null if it reaches each address as it is. */
  readonly localOf: ((address: Address) => Address | undefined) | null;
  /** Replaces the addresses that the process could not use. */
  wired(launch: Launch): Launch;
  /** The command line that runs `words` in this network. */
  enter(words: readonly string[], cwd: string, env: Launch['env']): readonly string[];
  /** The ports of the simulated machine on which the process accepts connections now. */
  openPorts(): Promise<readonly number[]>;
  /** Connects to the process, for a connection to one of those. */
  connect(port: number): Socket;
  close(): Promise<void>;
}

/**
 * Where the controller listeners of other nodes are. `controller.quorum.voters` comes first, so
 * that an operator can move a voter. Then come the voters in the log, and last the leaders that
 * other nodes have named, which a node with an outdated log needs.
 */
import type { NodeId, Uuid } from '../../../base/ids.ts';
import type { NodeConfig, Voter } from '../../config.ts';
import type { Sender } from '../wire.ts';

/** More than any quorum has. It bounds what peers can make this node remember. */
const maxLearned = 64;

export const controllerListenerName = (config: NodeConfig): string =>
  config.listeners?.controller.name ?? 'CONTROLLER';

export class Endpoints implements Sender {
  readonly clusterId: Uuid;
  readonly listenerName: string;
  readonly #config: NodeConfig;
  readonly #logged: () => readonly Voter[];
  readonly #learned = new Map<NodeId, Voter>();

  constructor(config: NodeConfig, logged: () => readonly Voter[]) {
    this.clusterId = config.clusterId;
    this.listenerName = controllerListenerName(config);
    this.#config = config;
    this.#logged = logged;
  }

  endpointOf(id: NodeId): Voter | undefined {
    const isIt = ({ nodeId }: Voter): boolean => nodeId === id;
    const config = this.#config;
    const known = config.voters.find(isIt) ?? this.#logged().find(isIt) ?? this.#learned.get(id);
    if (known !== undefined || id !== config.nodeId) return known;
    const own = { host: config.advertisedHost, port: config.controllerPort };
    const { host, port } = config.listeners?.controller.advertised ?? own;
    return { nodeId: id, host, port };
  }

  learn({ nodeId, host, port }: Voter): void {
    if (this.#learned.size >= maxLearned && !this.#learned.has(nodeId)) this.#learned.clear();
    this.#learned.set(nodeId, { nodeId, host, port });
  }
}

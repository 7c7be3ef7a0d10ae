/**
 * The processes of each broker as the metadata log and the machines know them: which one is
 * registered, and whether the one before it had stopped in order. A process counts by its
 * incarnation id, since a registration may be committed when its sender is long gone.
 */
import { getOrCreate } from '../../base/collections.ts';
import type { NodeId, Offset, Uuid } from '../../base/ids.ts';
import type { ProcessEnd } from '../../sim/machine.ts';
import type { Handlers, SeenOf } from './seen.ts';

export type Registered = SeenOf<'broker-committed'>;

interface Stopped {
  /** The last process that opened its logs ended without closing them. */
  uncleanly: boolean;
  hasOpened: boolean;
}

export class Lives {
  readonly #stopped = new Map<NodeId, Stopped>();
  readonly #newest = new Map<NodeId, Uuid>();
  readonly #afterUncleanStop = new Set<Uuid>();
  readonly #registered = new Map<NodeId, Registered>();
  readonly #unfenced = new Set<NodeId>();
  #offset: Offset = -1;

  readonly on: Handlers = {
    'log-opened': ({ observation: { node } }) => {
      this.#of(node).hasOpened = true;
    },
    'broker-begun': ({ observation: { node, incarnationId } }) => {
      this.#newest.set(node, incarnationId);
      if (this.#of(node).uncleanly) this.#afterUncleanStop.add(incarnationId);
    },
    'broker-committed': (seen) => {
      const { broker, fenced, offset } = seen.observation;
      if (offset <= this.#offset) return;
      this.#offset = offset;
      this.#registered.set(broker, seen);
      if (fenced) this.#unfenced.delete(broker);
      else this.#unfenced.add(broker);
    },
    'broker-unregistered': ({ observation: { broker, offset } }) => {
      if (offset <= this.#offset) return;
      this.#offset = offset;
      this.#unfenced.delete(broker);
    },
  };

  /** A process of the node starts; so ended the one before it. */
  started(node: NodeId, former: ProcessEnd | null): void {
    const stopped = this.#of(node);
    // One that never came to its logs left them as it found them.
    if (stopped.hasOpened) stopped.uncleanly = former === 'killed' || former === 'failed';
    stopped.hasOpened = false;
    this.#newest.delete(node);
  }

  /** As the metadata log has it, whichever node has told of it first. */
  registered(broker: NodeId): Registered | undefined {
    return this.#registered.get(broker);
  }

  /** Brokers that are registered and not fenced. */
  get unfenced(): ReadonlySet<NodeId> {
    return this.#unfenced;
  }

  /** Who is registered is the process that runs there, or that ran last. */
  isCurrent(broker: NodeId): boolean {
    const id = this.#newest.get(broker);
    return id !== undefined && this.#registered.get(broker)?.observation.incarnationId === id;
  }

  /** The process before that one stopped without closing its logs. */
  isAfterUncleanStop(incarnationId: Uuid): boolean {
    return this.#afterUncleanStop.has(incarnationId);
  }

  #of(node: NodeId): Stopped {
    return getOrCreate(this.#stopped, node, () => ({ uncleanly: false, hasOpened: false }));
  }
}

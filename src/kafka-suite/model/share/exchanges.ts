/**
 * Pairs the requests of share groups with their responses, as the brokers see them. A request takes
 * effect at an unknown moment between the two, so the checks reason with both bounds.
 */
import type { Micros, NodeId } from '../../../base/ids.ts';
import type { Channel } from '../../../harness/check/channel.ts';
import type { Api, RequestOf, ResponseInput } from '../../../kafka/protocol/schema.ts';
import { machineOfPeer } from '../../faults/requests.ts';
import type { KafkaEvents, RpcMessage } from '../events.ts';
import type { MomentOf } from '../node-time.ts';

export interface Exchange {
  readonly api: string;
  readonly node: NodeId;
  /** Counts the node's processes. */
  readonly boot: number;
  /** The sender's connection and machine. */
  readonly peer: string;
  readonly by: string;
  /** In virtual time and by the node's clock. Without a response, the end is infinite. */
  readonly fromUs: Micros;
  readonly fromClockUs: Micros;
  toUs: Micros;
  toClockUs: Micros;
  /** The connection was closed before the response. */
  isClosed: boolean;
}

/** Reads a request, and returns the reader of its response, or null to ignore that. */
type Reader<A extends Api> = (
  request: RequestOf<A>,
  at: Exchange,
) => ((response: ResponseInput<A>) => void) | null;

export class Exchanges {
  /** Later requests are ignored. */
  isSealed = false;
  readonly #events: Channel<KafkaEvents>;
  readonly #momentOf: MomentOf;
  readonly #boots = new Map<NodeId, number>();

  constructor(events: Channel<KafkaEvents>, momentOf: MomentOf) {
    this.#events = events;
    this.#momentOf = momentOf;
    events.subscribe({
      'node started': ({ node }) => this.#boots.set(node, this.bootOf(node) + 1),
    });
  }

  bootOf(node: NodeId): number {
    return this.#boots.get(node) ?? 0;
  }

  on<A extends Api>({ name: api }: A, read: Reader<A>): void {
    const open = new WeakMap<object, (response: RpcMessage) => void>();
    const receive = ({ node, peer, atUs, request }: RpcMessage): void => {
      if (this.isSealed || node === undefined) return;
      const at: Exchange = {
        api,
        node,
        boot: this.bootOf(node),
        peer,
        by: machineOfPeer(peer),
        fromUs: atUs,
        fromClockUs: this.#momentOf(node, atUs).clockUs,
        toUs: Infinity,
        toClockUs: Infinity,
        isClosed: false,
      };
      const onResponse = read(request as RequestOf<A>, at);
      open.set(request as object, (response) => {
        at.toUs = response.atUs;
        at.toClockUs = this.#momentOf(node, response.atUs).clockUs;
        at.isClosed = response.isClosed === true;
        onResponse?.(response.answer as ResponseInput<A>);
      });
    };
    this.#events.subscribe({
      [`receive ${api}`]: receive,
      [`response ${api}`]: (one: RpcMessage) =>
        one.answer && open.get(one.request as object)?.(one),
    });
  }
}

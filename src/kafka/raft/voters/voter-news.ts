/** Reports what a node learns about the voters: a committed set, or the leader's endpoint. */
import { type NodeId, noNode, type Offset } from '../../../base/ids.ts';
import type { Observe } from '../../observation.ts';
import type { Endpoints } from './endpoints.ts';
import type { VoterSet } from './voter-set.ts';

export class VoterNews {
  readonly #node: NodeId;
  readonly #observe: Observe;
  readonly #endpoints: Endpoints;
  #reportedOffset: Offset = -1;
  /** The leader whose endpoint was unknown at the last look; −1 if none. */
  #unreachable: NodeId = noNode;

  constructor(node: NodeId, observe: Observe, endpoints: Endpoints) {
    this.#node = node;
    this.#observe = observe;
    this.#endpoints = endpoints;
  }

  committed({ offset, ids: voters, isDynamic }: VoterSet): void {
    if (!isDynamic || offset <= this.#reportedOffset) return;
    this.#reportedOffset = offset;
    this.#observe({ kind: 'voters-committed', node: this.#node, offset, voters });
  }

  /** True once, when the endpoint of a leader becomes known later than the leader itself. */
  hasBecomeReachable(leaderId: NodeId): boolean {
    const isKnown = leaderId === noNode || this.#endpoints.endpointOf(leaderId) !== undefined;
    const wasAwaited = leaderId !== noNode && leaderId === this.#unreachable;
    this.#unreachable = isKnown ? noNode : leaderId;
    return isKnown && wasAwaited;
  }
}

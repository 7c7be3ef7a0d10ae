/** Which node leads which partition of `__transaction_state`, and when leaders appended to it. */
import { getOrCreate } from '../../../../base/collections.ts';
import type { LeaderEpoch, Micros, NodeId, WallMs } from '../../../../base/ids.ts';
import { msToMicros } from '../../../../base/time.ts';
import { noCase } from '../../../../harness/check/exit.ts';
import { transactionsTopic } from '../../../../kafka/metadata/internal-topics.ts';
import type { Handlers } from '../../../model/seen.ts';
import type { CheckContext, NodeProbe } from '../../definition.ts';
import { type Range, rangeOf, type State } from './state.ts';

/** One node as the leader of one partition in one leader epoch. */
export interface Leadership {
  readonly node: NodeId;
  readonly partition: string;
  readonly leaderEpoch: LeaderEpoch;
  /** What it has loaded or committed, by transactional id. */
  readonly states: Map<string, State>;
  /** The number of its appends that it has not applied yet. */
  unapplied: number;
  isrSize: number;
  /** When its ISR last changed. */
  isrSinceUs: Micros;
}

interface Append {
  readonly atUs: Micros;
  readonly wallMs: Range;
  readonly expirationMs: number;
}

const prefix = `${transactionsTopic}-`;

export class Leaderships {
  readonly #nodes: NodeProbe;
  readonly #timeouts: CheckContext['timeouts'];
  readonly #current = new Map<NodeId, Map<string, Leadership>>();
  readonly #appends = new Map<string, Append[]>();
  readonly #lastAppendUs = new Map<NodeId, Micros>();

  constructor({ nodes, timeouts }: CheckContext) {
    this.#timeouts = timeouts;
    this.#nodes = nodes;
  }

  readonly on = {
    'leader-started': ({ atUs, observation: { node, partition, leaderEpoch, isr } }) => {
      if (!partition.startsWith(prefix)) return noCase;
      if (this.of(node).get(partition)?.leaderEpoch === leaderEpoch) return noCase;
      const start = { states: new Map(), unapplied: 0, isrSize: isr.length, isrSinceUs: atUs };
      this.of(node).set(partition, { node, partition, leaderEpoch, ...start });
    },
    'isr-changed': ({ atUs, observation: { node, partition, committedIsr } }) => {
      const leadership = this.of(node).get(partition);
      if (leadership === undefined) return noCase;
      leadership.isrSize = committedIsr.length;
      leadership.isrSinceUs = atUs;
    },
    'follower-started': ({ observation }) => this.#end(observation),
    'log-deleted': ({ observation }) => this.#end(observation),
    'batch-appended': ({ atUs, observation: { node, partition } }) => {
      const leadership = this.#current.get(node)?.get(partition);
      if (leadership === undefined) return noCase;
      leadership.unapplied++;
      this.#lastAppendUs.set(node, atUs);
      const appends = getOrCreate(this.#appends, partition, () => []);
      const expirationMs = this.#nodes.settings(node).transactionalIdExpirationMs;
      appends.push({ atUs, wallMs: this.#nodes.wallMs(node), expirationMs });
    },
  } satisfies Handlers;

  of(node: NodeId): Map<string, Leadership> {
    return getOrCreate(this.#current, node, () => new Map());
  }

  /** How long the result of an append can be held up before the coordinator gets it. */
  get heldUs(): Micros {
    return msToMicros(this.#timeouts.heldAtPointMs?.('append-acknowledged') ?? 0);
  }

  /** Whether it may wait for an append, including one that was rejected for too few replicas. */
  isWriting({ node, unapplied, isrSize, isrSinceUs }: Leadership, atUs: Micros): boolean {
    if (unapplied > 0) return true;
    const isShort = isrSize < this.#nodes.settings(node).transactionStateLogMinIsr;
    return this.heldUs > 0 && (isShort || atUs - isrSinceUs <= this.heldUs);
  }

  hasAppendedSince(node: NodeId, fromUs: Micros): boolean {
    return (this.#lastAppendUs.get(node) ?? -1) >= fromUs;
  }

  /** What the clocks of a partition's leaders showed at their appends since `fromUs`. */
  clocksSince(partition: string, fromUs: Micros): { wallMs: Range; expirableUntilMs: WallMs } {
    const all = this.#appends.get(partition) ?? [];
    const appends = all.slice(all.findLastIndex(({ atUs }) => atUs < fromUs) + 1);
    return {
      wallMs: rangeOf(appends.flatMap(({ wallMs }) => [wallMs.min, wallMs.max])),
      expirableUntilMs: rangeOf(appends.map((one) => one.wallMs.max - one.expirationMs)).max,
    };
  }

  #end({ node, partition }: { readonly node: NodeId; readonly partition: string }): void {
    this.#current.get(node)?.delete(partition);
  }
}

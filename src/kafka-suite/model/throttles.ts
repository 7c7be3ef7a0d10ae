/** The replication throttles that each broker has applied, according to the metadata log. */
import type { Micros, NodeId, Offset } from '../../base/ids.ts';
import { throttleConfigs } from '../../kafka/metadata/throttle-configs.ts';
import type { Handlers, SeenOf } from './seen.ts';

export type Side = 'leader' | 'follower';

interface LeaderIsr {
  /** Including the followers that the leader has proposed to add. */
  readonly members: readonly NodeId[];
  readonly sinceUs: Micros;
}

const sides = [throttleConfigs.leader, throttleConfigs.follower];
const names = new Set<string>(sides.flatMap(({ rate, replicas }) => [rate, replicas]));

export class Throttles {
  /** By setting and its topic or broker, in log order. */
  readonly #values = new Map<string, { offset: Offset; value: string | null }[]>();
  #newest: Offset = -1;
  readonly #applied = new Map<NodeId, Offset>();
  /** When each node may have applied a change of a throttle last. */
  readonly #changedUs = new Map<NodeId, Micros>();
  readonly #isrs = new Map<string, LeaderIsr>();
  readonly #topics = new Map<string, string>();

  readonly on: Handlers = {
    'setting-committed': ({ observation: { offset, topic, broker, name, value } }) => {
      if (offset > this.#newest && names.has(name))
        this.#set(name, topic ?? broker!, offset, value);
    },
    'topic-committed': ({ observation: { offset, topic, topicId, deleted } }) => {
      this.#topics.set(topicId, topic);
      if (!deleted || !this.wasEverSet || offset <= this.#newest) return;
      for (const { replicas } of sides) this.#set(replicas, topic, offset, null);
    },
    'metadata-image': ({ observation: { node } }) => this.#applied.delete(node),
    'metadata-applied': ({ atUs, observation: { node, offset } }) => {
      if ((this.#applied.get(node) ?? -1) < this.#newest) this.#changedUs.set(node, atUs);
      this.#applied.set(node, offset);
    },
    'leader-started': (seen) => this.#noteIsr(seen, seen.observation.isr),
    'isr-changed': (seen) => this.#noteIsr(seen, seen.observation.maximalIsr),
  };

  get wasEverSet(): boolean {
    return this.#newest >= 0;
  }

  /** `orders-0` for a partition as a follower's fetch names it. */
  partitionName(topicId: string | undefined, index: number): string {
    return `${this.#topics.get(topicId ?? '')}-${index}`;
  }

  /** In bytes per second; null if there is no limit. */
  rate(node: NodeId, side: Side): number | null {
    const { rate } = throttleConfigs[side];
    const value = this.#valueOn(node, rate, String(node)) ?? this.#valueOn(node, rate, '');
    return value === null ? null : Number(value);
  }

  isListed(node: NodeId, side: Side, partition: string): boolean {
    const at = partition.lastIndexOf('-');
    const list = this.#valueOn(node, throttleConfigs[side].replicas, partition.slice(0, at));
    const entries = list?.split(',').map((entry) => entry.trim()) ?? [];
    return entries.includes('*') || entries.includes(`${partition.slice(at + 1)}:${node}`);
  }

  isInSync(leader: NodeId, partition: string, follower: NodeId): boolean {
    return this.#isrs.get(`${leader} ${partition}`)?.members.includes(follower) ?? true;
  }

  /** Whether the leader may have held back records from the follower at some time since then. */
  mayHaveHeldBack(leader: NodeId, partition: string, follower: NodeId, sinceUs: Micros): boolean {
    if (!this.wasEverSet) return false;
    const isr = this.#isrs.get(`${leader} ${partition}`);
    if (isr === undefined || (isr.members.includes(follower) && isr.sinceUs < sinceUs))
      return false;
    if ((this.#changedUs.get(leader) ?? -1) >= sinceUs) return true;
    return this.rate(leader, 'leader') !== null && this.isListed(leader, 'leader', partition);
  }

  #set(name: string, owner: string, offset: Offset, value: string | null): void {
    const key = `${name} ${owner}`;
    this.#values.set(key, [...(this.#values.get(key) ?? []), { offset, value }]);
    this.#newest = offset;
  }

  #valueOn(node: NodeId, name: string, owner: string): string | null {
    const applied = this.#applied.get(node) ?? -1;
    const values = this.#values.get(`${name} ${owner}`);
    return values?.findLast(({ offset }) => offset <= applied)?.value ?? null;
  }

  #noteIsr(seen: SeenOf<'leader-started' | 'isr-changed'>, members: readonly NodeId[]): void {
    const { node, partition } = seen.observation;
    this.#isrs.set(`${node} ${partition}`, { members, sinceUs: seen.atUs });
  }
}

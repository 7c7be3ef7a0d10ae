/** Whether a coordinator could take a topic for deleted during a transaction. */
import { getOrCreate } from '../../../base/collections.ts';
import type { Micros, NodeId } from '../../../base/ids.ts';
import { noCase } from '../../../harness/check/exit.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { SeenOf } from '../../model/seen.ts';

type Change = SeenOf<'topic-committed'>;

export class DeletedTopics {
  readonly #everDeleted = new Set<string>();
  /** By topic, the creation or deletion with the highest metadata offset. */
  readonly #newest = new Map<string, Change>();
  /** By node and topic, the last one that the node applied. */
  readonly #applied = new Map<string, Change>();
  /** By topic id and partition of a recreated topic, when each node first applied it. */
  readonly #partitions = new Map<string, Map<NodeId, Micros>>();

  /** A recreated topic can have fewer partitions at first. */
  addPartition(
    { node, topicId, partition }: SeenOf<'partition-committed'>['observation'],
    atUs: Micros,
  ): void {
    if (!this.#everDeleted.has(topicOf(partition))) return noCase;
    const nodes = getOrCreate(this.#partitions, `${topicId} ${partition}`, () => new Map());
    if (!nodes.has(node)) nodes.set(node, atUs);
  }

  observe(change: Change): void {
    const { topic, node, offset, deleted } = change.observation;
    if (deleted) this.#everDeleted.add(topic);
    if (offset > (this.#newest.get(topic)?.observation.offset ?? -1))
      this.#newest.set(topic, change);
    this.#applied.set(`${node} ${topic}`, change);
  }

  /** The node now has the topics of a snapshot, whatever it had applied before. */
  loaded(seen: SeenOf<'snapshot-loaded'>): void {
    const { node, offset, partitions } = seen.observation;
    for (const partition of partitions) this.addPartition(partition, seen.atUs);
    const present = new Set(partitions.map(({ partition }) => topicOf(partition)));
    for (const [topic, newest] of this.#newest) {
      const observation = { ...newest.observation, node, offset, deleted: !present.has(topic) };
      this.#applied.set(`${node} ${topic}`, { ...seen, observation });
    }
  }

  wasAbsent(partition: string, node: NodeId, sinceUs: Micros): boolean {
    const topic = topicOf(partition);
    if (!this.#everDeleted.has(topic)) return false;
    const nodes = this.#partitions.get(
      `${this.#newest.get(topic)?.observation.topicId} ${partition}`,
    );
    if (nodes !== undefined && (nodes.get(node) ?? Infinity) >= sinceUs) return true;
    return [this.#newest.get(topic), this.#applied.get(`${node} ${topic}`)].some(
      (last) => last === undefined || last.observation.deleted || last.atUs >= sinceUs,
    );
  }
}

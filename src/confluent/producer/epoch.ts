/**
 * What librdkafka's producer epoch would be like. Our client takes a new epoch after every abort.
 * librdkafka does so only after a timeout or a sequence error, so the state of the brokers outlasts
 * its other aborts, and causes errors in later transactions.
 */
import { keyOf, type TopicPartition } from '../../kafka/client/group/topic-partition.ts';

export class Epoch {
  /** The coordinator accepts an abort without partitions only as a retry of the previous abort. */
  endedInAbort = false;
  /** The next abort begins a new epoch. */
  needsBump = false;
  /** Partitions whose leader rejected a batch, and still expects its sequence number. */
  readonly #gaps = new Set<string>();

  rejected(partition: TopicPartition): void {
    this.#gaps.add(keyOf(partition));
  }

  hasGap(partition: TopicPartition): boolean {
    return this.#gaps.has(keyOf(partition));
  }
}

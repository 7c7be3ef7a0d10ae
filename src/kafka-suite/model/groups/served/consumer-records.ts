/** The replicated records of a KIP-848 group on one coordinator. */
import type { SeenOf } from '../../seen.ts';
import type { SeenKept } from '../group-log.ts';

export type Subscribed = SeenOf<'member-subscribed'>['observation'];
export type Assigned = SeenOf<'member-assigned'>['observation'];

export class ConsumerRecords {
  readonly subscribed = new Map<string, Subscribed>();
  readonly assigned = new Map<string, Assigned>();
  readonly targets = new Map<string, readonly string[]>();
  groupEpoch = -1;
  targetEpoch = -1;
  /** The `Moment` order of the last record. */
  changedOrder = -1;
  /** The subscriptions when the group epoch was written; null if it was loaded. */
  #atEpoch: string | null = null;

  apply({ observation: record }: SeenKept, order: number): void {
    if (record.kind === 'offset-committed') return;
    this.changedOrder = order;
    if (record.kind === 'group-epoch') {
      this.groupEpoch = record.epoch;
      this.#atEpoch = record.found ? null : this.#subscriptions();
    } else if (record.kind === 'targets-set') this.targetEpoch = record.epoch;
    else if (record.kind === 'member-target') this.targets.set(record.memberId, record.partitions);
    else if (record.kind === 'member-assigned') {
      if (record.epoch === -1) this.assigned.delete(record.memberId);
      else this.assigned.set(record.memberId, record);
    } else if (record.kind === 'member-subscribed') {
      if (record.isMember) this.subscribed.set(record.memberId, record);
      else this.subscribed.delete(record.memberId);
    }
  }

  /** Whether members or subscriptions have changed since the group epoch was written. */
  get isEpochBehind(): boolean {
    return this.#atEpoch !== null && this.#atEpoch !== this.#subscriptions();
  }

  /** A static member that returns under a new id is no change. */
  #subscriptions(): string {
    const each = [...this.subscribed.values()].map(
      ({ instanceId, memberId, pattern, topics }) =>
        `${instanceId ?? memberId} ${topics} ${pattern}`,
    );
    return each.sort().join('\n');
  }
}

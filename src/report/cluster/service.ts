/** One of a user's machines, as the observed events of a trace describe it up to a moment. */

import type { TraceRecord } from '../../harness/trace/record.ts';
import type { ObservedEvent } from '../../kafka-services/observe/observed.ts';

export type ObservedRecord = Extract<TraceRecord, { is: 'observed' }>;

/** In a trace an event has no `machine` and no `site`, and its records have no bytes. */
export const eventOf = ({ observed }: ObservedRecord): ObservedEvent =>
  observed as unknown as ObservedEvent;

/** Only a scenario's `machines` have such events, and the first is their start. */
export const isOfService = (record: ObservedRecord): boolean => record.observed.is === 'process';

export class Service {
  starts = 0;
  /** Records in Fetch responses, and records whose Produce request was not rejected. */
  received = 0;
  produced = 0;
  /** How its last process ended; null if none has. */
  lastEnd: string | null = null;
  /** Its partitions, by group. */
  readonly assigned = new Map<string, readonly string[]>();

  observe(event: ObservedEvent): void {
    switch (event.is) {
      case 'delivery':
        this.received += event.count;
        return;
      case 'produce':
        if (event.outcome !== 'rejected') this.produced += event.count;
        return;
      case 'assignment':
        this.assigned.set(event.group, event.partitions);
        return;
      case 'leave':
      case 'evicted':
        this.assigned.delete(event.group);
        return;
      case 'process':
        if (event.step === 'start') this.starts++;
        if (event.step !== 'exit' && event.step !== 'killed') return;
        this.lastEnd = event.step === 'exit' ? `exit code ${event.code}` : 'killed';
        this.assigned.clear();
        return;
      default:
        return;
    }
  }
}

/** The services of a trace, by machine. */
export class Services {
  readonly all = new Map<string, Service>();
  /** The machine to which each partition of each group was last assigned. */
  readonly #assignees = new Map<string, string>();

  /** Returns the machines whose partitions may have changed. */
  see(record: ObservedRecord): readonly string[] {
    const { machine } = record;
    if (isOfService(record) && !this.all.has(machine)) this.all.set(machine, new Service());
    const event = eventOf(record);
    const service = this.all.get(machine);
    if (service === undefined) return [];
    service.observe(event);
    if (event.is === 'assignment')
      for (const partition of event.partitions)
        this.#assignees.set(`${event.group} ${partition}`, machine);
    const isTraffic = event.is === 'produce' || event.is === 'delivery' || event.is === 'commit';
    return isTraffic ? [] : [...this.all.keys()];
  }

  /** Its partitions, without those that another instance has taken over. */
  ownedBy(machine: string): string[] {
    return [...(this.all.get(machine)?.assigned ?? [])].flatMap(([group, partitions]) =>
      partitions.filter((partition) => this.assigneeOf(group, partition) === machine),
    );
  }

  assigneeOf(group: string, partition: string): string | undefined {
    return this.#assignees.get(`${group} ${partition}`);
  }
}

/**
 * Everything the page draws, made of records as they come: from a file all at once, from a cluster
 * that runs a few at a time.
 */

import { prefixLength } from '../../base/collections.ts';
import { eventOf, isOfService, type ObservedRecord } from '../cluster/service.ts';
import type { FaultRecord } from '../cluster/state.ts';
import { Messages } from './messages.ts';
import type { PageRecord } from './record.ts';
import { Roles } from './roles.ts';
import { type Mark, markOf } from './service-events.ts';
import { type Span, Spans } from './spans.ts';

export interface Lane {
  readonly name: string;
  readonly isNode: boolean;
  /** One of the scenario's `machines`. */
  isService: boolean;
  readonly state: Spans<'up' | 'down' | 'paused'>;
  /** What it leads, owns and coordinates, in words. */
  readonly roles: Spans<string>;
  readonly controls: Spans<true>;
  /** In the order in which they began. */
  readonly operations: Mark[];
}

/** A fault, with the row in which nothing else overlaps it. */
export interface FaultBar extends Span<FaultRecord> {
  readonly row: number;
}

export class Timeline {
  readonly records: PageRecord[] = [];
  /** The lane of each record, by its place in `order`; −1 for the world itself. */
  readonly laneOf: number[] = [];
  readonly lanes = new Map<string, Lane>();
  /** Names of lanes from top to bottom. */
  order: string[] = [];
  readonly phases = new Spans<string>();
  readonly faults: FaultBar[] = [];
  readonly messages = new Messages();
  readonly partitions = new Set<string>();
  readonly groups = new Set<string>();
  endUs = 1;
  readonly #numbers = new Map<string, number>();
  readonly #roles = new Roles();
  readonly #holders = new Map<string, Set<string>>();

  append(records: readonly PageRecord[]): void {
    for (const record of records) {
      this.records.push(record);
      this.laneOf.push(record.machine === '' ? -1 : this.#lane(record.machine));
      if (record.atUs > this.endUs) this.endUs = record.atUs;
      this.#see(record);
    }
    this.order = [...this.lanes.values()].sort(byPlace).map(({ name }) => name);
  }

  /** The place of the first record at or after this time; behind the last where there is none. */
  placeAt(atUs: number): number {
    return prefixLength(this.records, (record) => record.atUs < atUs);
  }

  /** The machines that have had a replica of the partition. */
  holdersOf(partition: string): readonly string[] {
    return [...(this.#holders.get(partition) ?? [])];
  }

  get hasServices(): boolean {
    return this.#roles.services.all.size > 0;
  }

  /** The length of the longest name of a service. */
  get nameLength(): number {
    return this.order.reduce(
      (most, name) => Math.max(most, this.lanes.get(name)!.isService ? name.length : 0),
      0,
    );
  }

  /** Names by the numbers in `laneOf`. */
  get names(): readonly string[] {
    return [...this.lanes.keys()];
  }

  #see(record: PageRecord): void {
    const { atUs, machine } = record;
    switch (record.is) {
      case 'phase':
        this.phases.become(record.phase, atUs);
        return;
      case 'process':
        this.#process(machine, record.change, atUs);
        return;
      case 'fault':
        this.#fault(record);
        return;
      case 'rpc':
        this.messages.see(record);
        return;
      case 'client':
        this.#mark(machine, record);
        return;
      case 'observed':
        this.#observed(record);
        return;
      case 'observation':
        this.#observe(machine, record.observation, atUs);
        return;
      default:
        return;
    }
  }

  #process(machine: string, change: string, atUs: number): void {
    const { state, controls, roles, isNode, isService } = this.lanes.get(machine)!;
    if (change === 'wipe') return;
    // How a service ended is in its observed event.
    if (isService && change === 'exit') return;
    const isUp = change === 'start' || change === 'resume';
    // A client that has done its work is not down, though it is told to be gone once more.
    if (!isNode && (change === 'exit' || state.now === null) && !isUp) state.become(null, atUs);
    else state.become(isUp ? 'up' : change === 'pause' ? 'paused' : 'down', atUs);
    if (isUp || change === 'pause') return;
    controls.become(null, atUs);
    roles.become(null, atUs);
    this.#roles.ended(machine);
  }

  #observed(record: ObservedRecord): void {
    const { atUs, machine } = record;
    const lane = this.lanes.get(machine)!;
    const event = eventOf(record);
    if (isOfService(record)) lane.isService = true;
    if (event.is === 'process' && event.step === 'exit')
      lane.state.become(event.code === 0 ? null : 'down', atUs);
    const mark = markOf(record);
    if (mark !== null) this.#mark(machine, mark);
    for (const name of this.#roles.services.see(record))
      this.lanes.get(name)!.roles.become(this.#roles.of(name), atUs);
  }

  /** A request is traced at its response, so it may have begun before the last mark. */
  #mark(machine: string, mark: Mark): void {
    const { operations } = this.lanes.get(machine)!;
    operations.splice(operations.findLastIndex(({ atUs }) => atUs <= mark.atUs) + 1, 0, mark);
  }

  #fault(record: FaultRecord): void {
    const { id, step, atUs } = record;
    if (step === 'ends') {
      const open = this.faults.findLast(({ what }) => what.id === id);
      if (open !== undefined) open.untilUs = atUs;
    }
    if (step !== 'begins') return;
    const taken = new Set(
      this.faults.filter(({ untilUs }) => untilUs > atUs).map(({ row }) => row),
    );
    let row = 0;
    while (taken.has(row)) row++;
    this.faults.push({ fromUs: atUs, untilUs: Number.POSITIVE_INFINITY, what: record, row });
  }

  #observe(machine: string, seen: Readonly<Record<string, unknown>>, atUs: number): void {
    const { kind, partition, group, role } = seen;
    if (typeof partition === 'string') this.partitions.add(partition);
    if (kind === 'log-opened' && typeof partition === 'string')
      this.#holders.set(
        partition,
        (this.#holders.get(partition) ?? new Set<string>()).add(machine),
      );
    if (typeof group === 'string') this.groups.add(group);
    const lane = this.lanes.get(machine);
    if (kind === 'quorum-state') lane?.controls.become(role === 'leader' ? true : null, atUs);
    for (const name of this.#roles.see(machine, seen))
      this.lanes.get(name)?.roles.become(this.#roles.of(name), atUs);
  }

  #lane(name: string): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    const number = this.lanes.size;
    this.#numbers.set(name, number);
    this.lanes.set(name, {
      name,
      isNode: /^[bk]\d+$/.test(name),
      isService: false,
      state: new Spans(),
      roles: new Spans(),
      controls: new Spans(),
      operations: [],
    });
    return number;
  }
}

/** Services first, then nodes, then built-in clients, each by name; `b10` after `b9`. */
function byPlace(a: Lane, b: Lane): number {
  if (a.isService !== b.isService) return a.isService ? -1 : 1;
  if (a.isNode !== b.isNode) return a.isNode ? -1 : 1;
  return a.name.localeCompare(b.name, 'en', { numeric: true });
}

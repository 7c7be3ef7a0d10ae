/**
 * What each machine of a story was, and had, all along: the rows of its picture. Where the story is
 * of a record, who has a copy of it; of a partition, who leads or owns it; else who controls.
 */
import { appendTo } from '../../base/collections.ts';
import type { TraceRecord } from '../../harness/trace/record.ts';
import type { ClusterState } from '../cluster/state.ts';
import { memberName } from '../format.ts';
import type { Bar, BarSort, Lane } from './moment.ts';

interface Followed {
  readonly partition: string | null;
  readonly group: string | null;
  /** Who has a copy of the story's records. */
  holders(): ReadonlySet<string>;
}

export class Lanes {
  readonly #followed: Followed;
  readonly #state: ClusterState;
  readonly #bars = new Map<string, Bar[]>();
  /** Those that last, by machine, sort and fault. */
  readonly #open = new Map<string, { -readonly [Field in keyof Bar]: Bar[Field] }>();
  readonly #current = new Map<BarSort, ReadonlySet<string>>();

  constructor(followed: Followed, state: ClusterState) {
    this.#followed = followed;
    this.#state = state;
  }

  /** Called after the state and the lives have taken it in. */
  see(entry: TraceRecord): void {
    const { atUs, machine } = entry;
    if (entry.is === 'fault')
      for (const name of entry.machines ?? [])
        this.#put(name, 'affected', {
          isOn: entry.step === 'begins',
          atUs,
          what: entry.action ?? entry.kind,
        });
    if (entry.is === 'process') {
      const { state } = this.#state.machine(machine);
      this.#put(machine, 'down', { isOn: state === 'down', atUs });
      this.#put(machine, 'paused', { isOn: state === 'paused', atUs });
    }
    if (entry.is !== 'process' && entry.is !== 'observation') return;
    const { partition, group } = this.#followed;
    if (entry.is === 'process' || this.#concerns(entry.observation)) {
      this.#now('has', this.#followed.holders(), atUs);
      this.#now('leads', partition === null ? this.#controller() : this.#leaders(partition), atUs);
      if (group !== null && partition !== null)
        this.#now('owns', this.#owners(group, partition), atUs);
    }
  }

  /** For a service, whose members are not named after their machines. */
  owners(machines: ReadonlySet<string>, atUs: number): void {
    this.#now('owns', machines, atUs);
  }

  of(machines: readonly string[]): Lane[] {
    return machines.map((machine) => ({ machine, bars: this.#bars.get(machine) ?? [] }));
  }

  #concerns(seen: Readonly<Record<string, unknown>>): boolean {
    const { partition, group } = this.#followed;
    if (seen.kind === 'high-watermark') return false;
    if (partition === null) return seen.kind === 'quorum-state';
    return seen.partition === partition || (group !== null && seen.group === group);
  }

  #leaders(partition: string): ReadonlySet<string> {
    const replicas = this.#state.partitions.get(partition)?.replicas ?? [];
    return new Set([...replicas].filter(([, { role }]) => role === 'leader').map(([name]) => name));
  }

  #controller(): ReadonlySet<string> {
    const { controller } = this.#state;
    return new Set(controller === null ? [] : [controller]);
  }

  #owners(group: string, partition: string): ReadonlySet<string> {
    const members = this.#state.groups.get(group)?.members ?? [];
    const owning = [...members].filter(([, owned]) => owned.includes(partition));
    return new Set(owning.map(([id]) => memberName(id)));
  }

  #now(is: BarSort, machines: ReadonlySet<string>, atUs: number): void {
    for (const name of this.#current.get(is) ?? [])
      if (!machines.has(name)) this.#put(name, is, { isOn: false, atUs });
    for (const name of machines) this.#put(name, is, { isOn: true, atUs });
    this.#current.set(is, machines);
  }

  #put(machine: string, is: BarSort, now: { isOn: boolean; atUs: number; what?: string }): void {
    const { isOn, atUs, what = '' } = now;
    const key = `${machine} ${is} ${what}`;
    const open = this.#open.get(key);
    if (isOn === (open !== undefined)) return;
    if (open !== undefined) {
      open.toUs = atUs;
      this.#open.delete(key);
      return;
    }
    const bar = { is, what, fromUs: atUs, toUs: Number.POSITIVE_INFINITY };
    this.#open.set(key, bar);
    appendTo(this.#bars, machine, bar);
  }
}

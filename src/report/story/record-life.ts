/**
 * Follows one record through a trace: who takes it in, who has a copy, who leads without it, and
 * how the copies go.
 */
import type { TraceRecord } from '../../harness/trace/record.ts';
import { type Batch, isSame } from '../cluster/replica.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { Fact, Moment } from './moment.ts';
import type { RecordSubject } from './subject.ts';

type Seen = Extract<TraceRecord, { is: 'observation' }>;
type Lost = Extract<Fact, { is: 'copy-lost' }>;

/** What a life asks of those of the story's other records. */
export interface Others {
  /** Whether the same record stands at another place. */
  isStored(record: RecordSubject): boolean;
  /** What was sent before it and is to stand behind it; null where nothing is. */
  overtaken(record: RecordSubject): number | null;
}

export class RecordLife {
  readonly moments: Moment[] = [];
  readonly #record: RecordSubject;
  readonly #state: ClusterState;
  readonly #others: Others;
  /** Ids of the topics that had the name so far. */
  readonly #topics = new Set<string>();
  #batch: Batch | null = null;
  #holders: readonly string[] = [];
  #isAcknowledged = false;
  #leader: string | null = null;

  constructor(record: RecordSubject, state: ClusterState, others: Others) {
    this.#record = record;
    this.#state = state;
    this.#others = others;
  }

  get isStored(): boolean {
    return this.#batch !== null;
  }

  /** Who has a copy. */
  get holders(): readonly string[] {
    return this.#holders;
  }

  /** Time goes on to here: the state is still that of the last record. */
  reach(atUs: number): void {
    const { acknowledged } = this.#record;
    if (!this.#isAcknowledged && acknowledged !== null && atUs > acknowledged.atUs)
      this.#acknowledge(acknowledged);
  }

  /** Called after the state has taken it in. */
  see(entry: TraceRecord): void {
    const { partition, topic } = this.#record;
    if (entry.is !== 'observation' || entry.observation.partition !== partition) return;
    const { kind, topicId } = entry.observation;
    if (typeof topicId === 'string') this.#topics.add(topicId);
    if (this.#topics.size !== topic) return;
    if (kind === 'high-watermark' || kind === 'log-read' || kind === 'partition-committed') return;
    if (this.#batch === null) this.#firstStored(entry);
    else this.#copiesNow(entry);
    if (kind === 'leader-started') this.#led(entry);
  }

  #firstStored(entry: Seen): void {
    const { offset, value, partition, fromUs, resultOf } = this.#record;
    const { machine, observation: seen } = entry;
    if (seen.kind !== 'batch-appended' || entry.atUs < fromUs || offset < 0) return;
    const batch = this.#state.partitions.get(partition)?.replicas.get(machine)?.at(offset);
    if (batch === undefined || batch.baseOffset !== seen.baseOffset) return;
    const again = this.#others.isStored(this.#record);
    const overtakes = this.#others.overtaken(this.#record);
    this.#batch = batch;
    this.#holders = [machine];
    const isKnown = value !== null;
    const weight = again || overtakes !== null ? 9 : resultOf !== null ? 7 : isKnown ? 4 : 1;
    const stored = { machine, value, resultOf, partition, offset, again, overtakes };
    this.#add(entry, weight, [machine], { is: 'stored', ...stored });
  }

  #copiesNow(entry: Seen): void {
    const before = this.#holders;
    const now = this.#holdersNow();
    this.#holders = now;
    const { machine, observation } = entry;
    if (now.length >= before.length || !before.includes(machine)) return;
    const { value, partition } = this.#record;
    const how = ways[observation.kind] ?? 'overwritten';
    const end = this.#state.partitions.get(partition)?.replicas.get(machine)?.end ?? 0;
    const isOwnMark = how === 'cut' && now.length > 0 && observation.highWatermark === end;
    const about = { machine, how, isOwnMark, value, partition, end, left: now };
    const lost: Lost = { is: 'copy-lost', ...about };
    this.#add(entry, now.length === 0 ? 9 : 5, [machine], lost);
  }

  #holdersNow(): string[] {
    const { partition, offset } = this.#record;
    const batch = this.#batch;
    const replicas = this.#state.partitions.get(partition)?.replicas;
    if (batch === null || replicas === undefined) return [];
    return [...replicas]
      .filter(([, replica]) => isSame(replica.at(offset), batch))
      .map(([machine]) => machine);
  }

  #led(entry: Seen): void {
    const { partition, value } = this.#record;
    const { machine, observation: seen } = entry;
    const over = this.#leader;
    this.#leader = machine;
    if (over === null) return;
    const lacks = this.#batch !== null && !this.#holders.includes(machine);
    this.#add(entry, lacks ? 8 : 3, [machine, over], {
      is: 'led',
      machine,
      partition,
      epoch: seen.leaderEpoch as number,
      end: seen.epochStart as number,
      lacks: lacks ? (value ?? -1) : null,
      over,
      election: this.#state.partitions.get(partition)?.committed?.election ?? 'none',
    });
  }

  #acknowledge({ atUs, to }: NonNullable<RecordSubject['acknowledged']>): void {
    this.#isAcknowledged = true;
    const { value, partition, offset } = this.#record;
    const found = this.#state.partitions.get(partition);
    if (found === undefined || value === null) return;
    const holders = this.#holdersNow();
    const leads = [...found.replicas].filter(([, { role }]) => role === 'leader');
    const newest = leads.toSorted(([, a], [, b]) => b.leaderEpoch - a.leaderEpoch)[0]?.[0] ?? null;
    const by = leads.map(([name]) => name).find((name) => holders.includes(name)) ?? newest ?? '';
    const assigned = found.committed?.replicas.map((node) => this.#state.nameOf(node));
    const lack = (assigned ?? [...found.replicas.keys()]).filter((one) => !holders.includes(one));
    const elsewhere = newest === by ? null : newest;
    const isr = found.committed?.isr.map((node) => this.#state.nameOf(node)) ?? lack;
    const areOut = lack.length > 0 && !lack.some((name) => isr.includes(name));
    const told = { by, to, value, partition, offset, holders, lack, areOut, elsewhere };
    const fact = { is: 'acknowledged', ...told } as const;
    this.moments.push({ place: -1, atUs, weight: 10, machines: [by, to], ...fact });
  }

  #add({ atUs }: TraceRecord, weight: number, machines: readonly string[], fact: Fact): void {
    this.moments.push({ place: this.#state.place, atUs, weight, machines, ...fact });
  }
}

const ways: Readonly<Record<string, Lost['how']>> = {
  'log-truncated': 'cut',
  'log-opened': 'restart',
  'log-deleted': 'deleted',
};

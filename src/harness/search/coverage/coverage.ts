/**
 * What one trial has reached, by sort and name, each with how often. The same trial has reached the
 * same on every runtime.
 */
import { countReached, type ReachedSort } from '../../../base/mark.ts';
import type { Observation } from '../../../kafka/observation.ts';
import type { RpcEvent } from '../../../kafka/rpc/tap.ts';
import { properties } from '../../../kafka-suite/checks/registry.ts';
import type { Sometimes } from '../../../kafka-suite/config/sometimes.ts';
import { storedName } from '../../../kafka-suite/faults/aliases.ts';
import type { Arena } from '../../../kafka-suite/faults/arena.ts';
import type { Moment } from '../../../kafka-suite/faults/sights.ts';
import { formOf } from '../../../kafka-suite/faults/targets/registry.ts';
import type { Roster } from '../../../kafka-suite/model/roster.ts';
import { Decisions, type RulesOnTrial } from '../../../kafka-suite/search/coverage/decisions.ts';
import { Parting } from '../../../kafka-suite/search/coverage/parting.ts';
import type { SortName } from '../../../kafka-suite/search/coverage/sorts.ts';
import { Steps } from '../../../kafka-suite/search/coverage/steps.ts';
import type { FaultReport } from '../../faults/executor.ts';
import { Watch } from '../../faults/trigger.ts';

/** How often each feature was reached. */
export type Features = ReadonlyMap<string, number>;

/** Plain data, as it goes from a worker to who sums it up. */
export type Reached = readonly (readonly [sort: SortName, name: string, count: number])[];

/**
 * Sorts by which a hunt knows whether a plan has reached something new, and what one of each is
 * worth: of kinds on targets there are thousands, and most say little of the cluster.
 */
const weights: Partial<Record<SortName, number>> = {
  mark: 16,
  risk: 16,
  sometimes: 16,
  error: 8,
  fault: 1,
  order: 2,
  parting: 8,
  decision: 16,
};

const guides = Object.keys(weights) as SortName[];

export const weightOf = (feature: string): number =>
  weights[feature.slice(0, feature.indexOf(' ')) as SortName] ?? 1;

/** Properties that a mark puts at risk. */
const markedRisks: ReadonlyMap<string, string> = new Map(
  properties.flatMap(({ name, riskMark }) => (riskMark === undefined ? [] : [[riskMark, name]])),
);

export class Coverage {
  readonly #counts = new Map<SortName, Map<string, number>>();
  readonly #steps = new Steps((sort, step) => this.add(sort, step));
  readonly #parting = new Parting();
  readonly #decisions = new Decisions();
  /** The newest observation of each partition, and of each node for what is of no partition. */
  readonly #latest = new Map<string, { readonly kind: string; readonly node: number }>();
  #hopes: { readonly name: string; readonly watch: Watch }[] = [];

  /** Counts from now on, until what it returns is called. */
  begin(hopes: readonly Sometimes[], stage: Pick<Arena, 'roster' | 'view'>): () => void {
    for (const hope of hopes) this.#hope(hope, stage);
    const endCount = countReached((sort, name) => this.#count(sort, name));
    return () => {
      endCount();
      for (const { name, times } of this.#decisions.taken) this.add('decision', name, times);
    };
  }

  add(sort: SortName, name: string, times = 1): void {
    let counts = this.#counts.get(sort);
    if (counts === undefined) {
      counts = new Map();
      this.#counts.set(sort, counts);
    }
    counts.set(name, (counts.get(name) ?? 0) + times);
  }

  times(sort: SortName, name: string): number {
    return this.#counts.get(sort)?.get(name) ?? 0;
  }

  get reached(): Reached {
    return [...this.#counts].flatMap(([sort, counts]) =>
      [...counts].map(([name, count]) => [sort, name, count] as const),
    );
  }

  /** For a hunt. */
  get features(): Features {
    return new Map(
      guides.flatMap((sort) =>
        [...(this.#counts.get(sort) ?? [])].map(([name, n]) => [`${sort} ${name}`, n] as const),
      ),
    );
  }

  /** The rules that a trial is to go by, so that their answers count. */
  rules(given: Partial<RulesOnTrial>): RulesOnTrial {
    return this.#decisions.counting(given);
  }

  observe(observation: Observation): void {
    this.#steps.observe(observation);
    this.see(observation);
    this.#order(observation);
    const parted = this.#parting.observe(observation);
    if (parted !== null) this.add('parting', parted);
  }

  /** Counts it where the scenario has hoped for it. */
  see(moment: Moment): void {
    for (const { name, watch } of this.#hopes) {
      if (watch.observe(moment)) this.add('sometimes', name);
    }
  }

  rpc({ step, api, errors }: RpcEvent): void {
    if (step !== 'answered') return;
    for (const error of errors) this.add('error', `${api} ${error}`);
  }

  /** Which kinds struck whom, and whether they did anything there. */
  faults(reports: readonly FaultReport[], roster: Roster): void {
    for (const { kind: written, target, tookEffect, withheld } of reports) {
      const kind = storedName(written);
      const form = formOf(target, roster);
      const outcome = withheld !== null ? 'withheld' : tookEffect ? 'struck' : 'missed';
      this.add('fault', `${kind} on ${form}: ${outcome}`);
      if (outcome !== 'struck') continue;
      this.add('kind', kind);
      this.add('target', form);
    }
  }

  points(held: Iterable<readonly [name: string, count: number]>): void {
    for (const [name, count] of held) this.add('point', name, count);
  }

  #count(sort: ReachedSort, name: string): void {
    this.add(sort, name);
    const property = sort === 'mark' ? markedRisks.get(name) : undefined;
    if (property !== undefined) this.add('risk', property);
  }

  /** Known from now on, reached or not. */
  #hope(hope: Sometimes, { roster, view }: Pick<Arena, 'roster' | 'view'>): void {
    const name = typeof hope === 'string' ? hope : hope.name;
    this.add('sometimes', name, 0);
    if (typeof hope === 'string') return;
    const watch = new Watch({ ...hope, afterMs: 0 }, roster.machineOf, view);
    this.#hopes.push({ name, watch });
  }

  /** Which observation follows which in a partition, on the same node or on another. */
  #order(observation: Observation): void {
    const { kind, node } = observation;
    if (commonplace.has(kind)) return;
    const line = lineOf(observation);
    const told = describe(observation);
    const before = this.#latest.get(line);
    if (before !== undefined) {
      const where = before.node === node ? 'here' : 'elsewhere';
      this.add('order', `${before.kind} > ${told} ${where}`);
    }
    this.#latest.set(line, { kind: told, node });
  }
}

/** So frequent that their order says nothing. */
const commonplace: ReadonlySet<Observation['kind']> = new Set([
  'metadata-applied',
  'metadata-image',
  'broker-committed',
  'log-flushed',
  'log-read',
  'settings-used',
  'producers-expired',
  'high-watermark-restored',
  'high-watermark-stored',
]);

/** What it concerns: an order of things that have nothing to do with each other is noise. */
function lineOf(o: Observation): string {
  if ('group' in o) return `group ${o.group}`;
  if (o.kind === 'transaction') return `transaction ${o.transactionalId}`;
  if ('coordinator' in o) return o.coordinator;
  return 'partition' in o ? o.partition : '';
}

/** The kind with what distinguishes its dangerous forms. */
function describe(o: Observation): string {
  switch (o.kind) {
    case 'partition-committed': {
      const isr = Math.min(o.isr.length, 3);
      return `partition isr ${isr} elr ${Math.min(o.elr.length, 2)} ${o.election}`;
    }
    case 'log-truncated':
      return o.to < o.highWatermark ? 'truncated below' : 'truncated';
    case 'isr-changed':
      return o.maximalIsr.length > o.committedIsr.length ? 'isr expanding' : 'isr settled';
    case 'high-watermark':
    case 'quorum-high-watermark':
      return `${o.kind} ${o.role}`;
    case 'quorum-state':
      return `quorum ${o.role}`;
    case 'transaction':
      return `transaction ${o.status}`;
    case 'member-assigned':
      return o.revoking.length > 0 ? 'member revoking' : `member in epoch ${Math.min(o.epoch, 1)}`;
    case 'offset-committed':
      if (o.removal !== null) return `offset gone, ${o.removal.why}`;
      return o.stagedAt === undefined ? o.kind : 'offset of a transaction';
    default:
      return o.kind;
  }
}

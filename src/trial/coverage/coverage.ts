/** The coverage of a Kafka trial: state transitions, rule decisions, errors and event sequences. */

import { BaseCoverage } from '../../harness/search/coverage/coverage.ts';
import type { Observation } from '../../kafka/observation.ts';
import type { RpcEvent } from '../../kafka/rpc/tap.ts';
import type { FaultContext } from '../../kafka-services/faults/context.ts';
import type { Sometimes } from '../../kafka-suite/config/sometimes.ts';
import type { Moment } from '../../kafka-suite/faults/sights.ts';
import { Watch } from '../../kafka-suite/faults/trigger.ts';
import type { CodeCounts } from '../../node-runtime/source/counters.ts';
import type { RulesOnTrial } from './decisions.ts';
import { Decisions } from './decisions.ts';
import { Parting } from './parting.ts';
import { Steps } from './steps.ts';

export class Coverage extends BaseCoverage {
  readonly #steps = new Steps((sort, step) => this.add(sort, step));
  readonly #parting = new Parting();
  readonly #decisions = new Decisions();
  /** The latest cluster event of each group, transaction, coordinator or partition. */
  readonly #latest = new Map<string, { readonly kind: string; readonly node: number }>();
  #hopes: { readonly name: string; readonly watch: Watch }[] = [];
  readonly #code: CodeCounts = Object.create(null);
  #root = '';

  override begin(): () => void {
    const end = super.begin();
    return () => {
      end();
      for (const { name, times } of this.#decisions.taken) this.add('decision', name, times);
      for (const [key, times] of Object.entries(this.#code))
        this.add(
          sortOfCounter(key),
          key.startsWith(this.#root) ? key.slice(this.#root.length) : key,
          times,
        );
    };
  }

  /**
   * Returns the object in which instrumented service code counts its statements and branches. Files
   * below `sourceRoot` are reported with relative paths.
   */
  countCode(sourceRoot: string | undefined): CodeCounts {
    this.#root = sourceRoot === undefined ? '' : `${sourceRoot}/`;
    return this.#code;
  }

  /**
   * Registers the scenario's `sometimes` conditions, which should each occur in some trial, so that
   * those never reached can be reported.
   */
  hope(
    hopes: readonly Sometimes[],
    { topology, view }: Pick<FaultContext, 'topology' | 'view'>,
  ): void {
    for (const hope of hopes) {
      const name = typeof hope === 'string' ? hope : hope.name;
      this.add('sometimes', name, 0);
      if (typeof hope === 'string') continue;
      this.#hopes.push({
        name,
        watch: new Watch({ ...hope, afterMs: 0 }, topology.machineOf, view),
      });
    }
  }

  /**
   * Returns the decision functions (rules) of the trial's nodes and clients, wrapped so that their
   * results are counted as coverage.
   */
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

  /** Counts the event as coverage for each of the scenario's `sometimes` conditions it matches. */
  see(moment: Moment | null): void {
    for (const { name, watch } of this.#hopes) {
      if (moment !== null && watch.observe(moment)) this.add('sometimes', name);
    }
  }

  rpc({ step, api, errors }: RpcEvent): void {
    if (step !== 'answered') return;
    for (const error of errors) this.add('error', `${api} ${error}`);
  }

  /**
   * Counts each pair of consecutive event kinds about one subject, such as a group or a partition,
   * as coverage. The label says whether both events came from the same node.
   */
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

function sortOfCounter(key: string): string {
  if (key.endsWith(' statement')) return 'statement';
  return /\d$/.test(key) ? 'branch' : 'recovery';
}

/** Event kinds that sequence coverage ignores. They are so frequent that their order is noise. */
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

/**
 * Returns the group, transaction, coordinator or partition that an event is about. Sequences are
 * tracked separately for each, because the order of unrelated events is noise.
 */
function lineOf(o: Observation): string {
  if ('group' in o) return `group ${o.group}`;
  if (o.kind === 'transaction') return `transaction ${o.transactionalId}`;
  if ('coordinator' in o) return o.coordinator;
  return 'partition' in o ? o.partition : '';
}

/**
 * Returns an event's label for coverage: its kind, plus details that distinguish the risky cases,
 * such as a truncation below the high watermark.
 */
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

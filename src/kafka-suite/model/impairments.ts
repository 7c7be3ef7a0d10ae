/**
 * When each machine was impaired, for every check that has a deadline. Pauses, blocked disk calls,
 * slow clocks and delayed segments are measured in the world, because they can outlast the fault
 * that caused them. Any other impairment is known by the period of its fault.
 */
import type { Micros, NodeId } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { TrialContext } from '../../harness/system.ts';
import type { Machine } from '../../sim/machine.ts';
import type { MomentOf } from './node-time.ts';
import type { ClusterTopology } from './topology.ts';

/** One injected fault. It ends after its duration, or when healing begins. */
export interface FaultPeriod {
  readonly kind: string;
  readonly machines: readonly string[];
  /** Those of `machines` on which it has had an effect so far. */
  readonly affected: readonly string[];
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

type Source = Pick<TrialContext, 'world' | 'plan' | 'times' | 'faultReports'>;

export class Impairments {
  /** What disturbs machines like a fault, but is not in the plan: the steps of an upgrade. */
  readonly unplanned: FaultPeriod[] = [];
  readonly #trial: Source;
  readonly #topology: ClusterTopology;
  readonly #machines: Machine[] = [];

  constructor(trial: Source, topology: ClusterTopology) {
    this.#trial = trial;
    this.#topology = topology;
  }

  readonly momentOf: MomentOf = (node, atUs) => {
    this.#machines[node] ??= this.#trial.world.machine(this.#topology.machineOf(node));
    const { monotonicUs, heldUs, clock } = this.#machines[node];
    return { atUs, clockUs: monotonicUs, heldUs, slowestRate: clock.slowestRate };
  };

  /** The faults that have been injected so far. */
  periods(): FaultPeriod[] {
    const { plan, times } = this.#trial;
    const injected = this.#trial.faultReports().filter(({ affected }) => affected.length > 0);
    const planned = injected.map(({ id, kind, at, affected }) => ({
      kind,
      machines: affected.map(({ machine }) => machine),
      affected: affected
        .filter(({ effect }) => Object.values(effect).some((count) => count !== 0))
        .map(({ machine }) => machine),
      fromUs: msToMicros(at),
      toUs: Math.min(msToMicros(at + plan.faults[id]!.durationMs), times.healingUs),
    }));
    return [...planned, ...this.unplanned];
  }

  /** Whether a fault, of one of `kinds` if given, was active on a machine during that time. */
  readonly hadFault = (
    machine: string,
    fromUs: Micros,
    toUs: Micros,
    kinds?: readonly string[],
  ): boolean =>
    this.periods().some(
      (period) =>
        kinds?.includes(period.kind) !== false &&
        period.machines.includes(machine) &&
        period.fromUs <= toUs &&
        period.toUs >= fromUs,
    );

  /** When the last fault that had an effect on a node ended; -1 if none had one. */
  affectedUntil(node: NodeId): Micros {
    const machine = this.#topology.machineOf(node);
    const own = this.periods().filter(({ affected }) => affected.includes(machine));
    return Math.max(-1, ...own.map(({ toUs }) => toUs));
  }

  /** When the last segment that is now in flight between two nodes arrives. */
  lastArrivalUs(): Micros {
    const { network } = this.#trial.world;
    const nodes = new Set(this.#topology.nodes.map((name) => network.node(name)));
    const ends = [...nodes].flatMap((node) => [...(node?.ends ?? [])]);
    const between = ends.filter(({ other, state }) => state === 'open' && nodes.has(other!.node));
    return Math.max(0, ...between.map(({ lastUse }) => lastUse));
  }

  /** How far the wall clocks of the nodes are apart. A drift that has ended leaves them so. */
  skewMs(): number {
    const { world } = this.#trial;
    const times = this.#topology.nodes.map((name) => world.machine(name).clock.wallAt(world.now));
    return Math.max(...times) - Math.min(...times);
  }
}

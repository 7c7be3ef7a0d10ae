/**
 * Injects faults into a live cluster: immediately, at a set time, or on a trigger. A fault ends
 * after its duration or on request. Its status can be read at any time.
 */
import * as z from 'zod';
import type { ActiveFault } from '../harness/faults/kind.ts';
import { triggerNeverFired } from '../harness/faults/trigger.ts';
import type { Observation } from '../kafka/observation.ts';
import { subjectOf, Watch } from '../kafka-suite/faults/trigger.ts';
import type { StateOfCluster } from './cluster-state.ts';
import type { FaultContext } from './faults/context.ts';
import type { Affected } from './faults/kind.ts';
import { type LiveFault, liveKindOf } from './faults/registry.ts';
import { affectedBy } from './faults/targets.ts';
import { machineOf } from './layout.ts';

export const reportSchema = z.strictObject({
  id: z.int().describe('Pass it to DELETE /faults/{id} to end the fault'),
  kind: z.string(),
  target: z.string(),
  phase: z
    .enum(['waiting', 'in force', 'over', 'skipped'])
    .describe('"in force" means active, and "over" ended'),
  affected: z
    .array(z.string())
    .describe('The affected brokers. For a fault on a client, all brokers'),
  effect: z
    .record(z.string(), z.int())
    .describe('Counters of what the fault did. Empty if it had no effect'),
  why: z.string().nullable().describe('Why the fault was skipped'),
});

export type FaultReport = z.output<typeof reportSchema>;

interface InjectionState {
  readonly id: number;
  readonly fault: LiveFault;
  phase: FaultReport['phase'];
  affected: Affected;
  active: ActiveFault | null;
  /** Counters of what the fault did, saved when it ended. */
  effect: FaultReport['effect'];
  why: string | null;
  timer: NodeJS.Timeout | null;
  watch: Watch | null;
  /** The machine that the fault's trigger event was about. Empty until the trigger fires. */
  seen: readonly string[];
}

const nobody: Affected = { machines: [], client: null };
/** Above this number of faults, the oldest ended or skipped faults are forgotten. */
const mostKept = 1_000;

export class Injections {
  readonly #faultContext: FaultContext;
  readonly #state: StateOfCluster;
  readonly #injections = new Map<number, InjectionState>();
  #lastId = 0;
  #previousTarget: readonly string[] = [];

  constructor(faultContext: FaultContext, state: StateOfCluster) {
    this.#faultContext = faultContext;
    this.#state = state;
  }

  /** Injects a fault now. Rejects with a RangeError if its target matches no broker. */
  async inject(fault: LiveFault): Promise<FaultReport> {
    if (fault.atMs > 0 || fault.when !== undefined) {
      throw new RangeError(
        'this fault would be injected immediately: to use `atMs` or `when`, put it in a plan (play(), POST /plans)',
      );
    }
    const injection = this.#add(fault);
    try {
      await this.#begin(injection);
    } catch (error) {
      this.#injections.delete(injection.id);
      throw error;
    }
    return reportOf(injection);
  }

  /** Schedules each fault for its `atMs`. A fault that cannot be injected when due is skipped. */
  play(faults: readonly LiveFault[]): FaultReport[] {
    return faults.map((fault) => {
      const injection = this.#add(fault);
      injection.timer = setTimeout(() => this.#due(injection), fault.atMs);
      return reportOf(injection);
    });
  }

  observe(observation: Observation): void {
    for (const injection of this.#injections.values()) {
      if (injection.watch === null || !injection.watch.observe(observation)) continue;
      injection.watch = null;
      injection.seen = [this.#state.topology.machineOf(subjectOf(observation))];
      injection.timer = setTimeout(
        () => this.#begin(injection).catch(() => {}),
        injection.fault.when!.afterMs,
      );
    }
  }

  /** Returns the fault's report, or null for an unknown id. Ending a fault twice is harmless. */
  end(id: number): FaultReport | null {
    const injection = this.#injections.get(id);
    if (injection === undefined) return null;
    this.#end(injection);
    return reportOf(injection);
  }

  endAll(): FaultReport[] {
    const open = [...this.#injections.values()].filter(({ phase }) => phase !== 'skipped');
    const ending = open.filter(({ phase }) => phase !== 'over');
    for (const injection of ending) this.#end(injection);
    return ending.map(reportOf);
  }

  reports(): FaultReport[] {
    return [...this.#injections.values()].map(reportOf);
  }

  #add(fault: LiveFault): InjectionState {
    const id = ++this.#lastId;
    const injection: InjectionState = {
      id,
      fault,
      phase: 'waiting',
      affected: nobody,
      active: null,
      effect: {},
      why: null,
      timer: null,
      watch: null,
      seen: [],
    };
    this.#injections.set(id, injection);
    for (const [old, { phase }] of this.#injections) {
      if (this.#injections.size <= mostKept) break;
      if (phase === 'over' || phase === 'skipped') this.#injections.delete(old);
    }
    return injection;
  }

  #due(injection: InjectionState): void {
    const { when } = injection.fault;
    if (when === undefined) this.#begin(injection).catch(() => {});
    else injection.watch = new Watch(when, machineOf, this.#state.view);
  }

  async #begin(injection: InjectionState): Promise<void> {
    const { fault } = injection;
    injection.timer = null;
    try {
      if (fault.needs !== 'nothing' && !this.#state.snapshot().isHealthy) {
        throw new RangeError('the cluster is not healthy');
      }
      const { view, topology } = this.#state;
      injection.affected = affectedBy(fault.target, {
        view,
        topology,
        previousTarget: this.#previousTarget,
        seen: injection.seen,
      });
      const problem = problemOf(fault, injection.affected);
      if (problem !== null) throw new RangeError(problem);
      injection.phase = 'in force';
      injection.active = await liveKindOf(fault).inject(
        fault,
        injection.affected,
        this.#faultContext,
      );
    } catch (error) {
      injection.phase = 'skipped';
      injection.why = (error as Error).message;
      throw error;
    }
    this.#previousTarget = injection.affected.machines;
    if (injection.phase !== 'in force') injection.active.end();
    else if (fault.durationMs !== undefined) {
      injection.timer = setTimeout(() => this.#end(injection), fault.durationMs);
    }
  }

  #end(injection: InjectionState): void {
    const { phase, active, timer, fault } = injection;
    if (phase === 'over' || phase === 'skipped') return;
    if (timer !== null) clearTimeout(timer);
    if (phase === 'waiting') {
      injection.phase = 'skipped';
      injection.why =
        injection.watch === null
          ? 'it was ended before it started'
          : triggerNeverFired(fault.when!);
      injection.watch = null;
      return;
    }
    injection.effect = effectOf(injection);
    injection.phase = 'over';
    active?.end();
  }
}

function problemOf(fault: LiveFault, { machines, client }: Affected): string | null {
  if (machines.length === 0) return `${fault.target}: no broker has that role at the moment`;
  if (client === null || liveKindOf(fault).onClients) return null;
  return `${fault.kind} applies only to brokers, not to ${fault.target}: target a broker, or use isolate or disconnect`;
}

const effectOf = ({ active, effect }: InjectionState): FaultReport['effect'] =>
  Object.fromEntries(Object.entries(active?.effect() ?? effect).filter(([, count]) => count !== 0));

function reportOf(injection: InjectionState): FaultReport {
  const { id, fault, phase, affected, why, effect } = injection;
  return {
    id,
    kind: fault.kind,
    target: fault.target,
    phase,
    affected: [...affected.machines],
    effect: phase === 'in force' ? effectOf(injection) : effect,
    why,
  };
}

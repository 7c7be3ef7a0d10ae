/**
 * Faults on a live cluster: each strikes now or when its time or its trigger comes, and ends after
 * its duration or when it is ended. What became of it is data at any time.
 */
import * as z from 'zod';
import type { ActiveFault } from '../harness/faults/kind.ts';
import { triggerNeverFired } from '../harness/faults/trigger.ts';
import type { Observation } from '../kafka/observation.ts';
import { currentName } from '../kafka-suite/faults/aliases.ts';
import { subjectOf, Watch } from '../kafka-suite/faults/trigger.ts';
import type { StateOfCluster } from './cluster-state.ts';
import type { FaultContext } from './faults/arena.ts';
import type { Struck } from './faults/kind.ts';
import { type LiveFault, liveKindOf } from './faults/registry.ts';
import { struckBy } from './faults/targets.ts';
import { machineOf } from './layout.ts';

export const reportSchema = z.strictObject({
  id: z.int().describe('Pass it to DELETE /faults/{id} to end the fault'),
  kind: z.string(),
  target: z.string(),
  phase: z
    .enum(['waiting', 'in force', 'over', 'withheld'])
    .describe('"in force" means active, "over" ended and "withheld" skipped'),
  struck: z
    .array(z.string())
    .describe('The affected brokers. For a fault on a client, all brokers'),
  effect: z
    .record(z.string(), z.int())
    .describe('Counters of what the fault did. Empty if it had no effect'),
  why: z.string().nullable().describe('Why the fault was skipped'),
});

export type FaultReport = z.output<typeof reportSchema>;

interface Strike {
  readonly id: number;
  readonly fault: LiveFault;
  phase: FaultReport['phase'];
  struck: Struck;
  active: ActiveFault | null;
  /** Effects as they were at the end. */
  effect: FaultReport['effect'];
  why: string | null;
  timer: NodeJS.Timeout | null;
  watch: Watch | null;
  /** Whom the sight was about that it waited for. */
  seen: readonly string[];
}

const nobody: Struck = { machines: [], client: null };
/** Reports of those that are over are kept for so many. */
const mostKept = 1_000;

export class Strikes {
  readonly #arena: FaultContext;
  readonly #state: StateOfCluster;
  readonly #strikes = new Map<number, Strike>();
  #lastId = 0;
  #lastStruck: readonly string[] = [];

  constructor(arena: FaultContext, state: StateOfCluster) {
    this.#arena = arena;
    this.#state = state;
  }

  /** Strikes now. Rejects with a RangeError where nobody is meant. */
  async strike(fault: LiveFault): Promise<FaultReport> {
    if (fault.atMs > 0 || fault.when !== undefined) {
      throw new RangeError(
        'this fault would be injected immediately: to use `atMs` or `when`, put it in a plan (play(), POST /plans)',
      );
    }
    const strike = this.#add(fault);
    try {
      await this.#begin(strike);
    } catch (error) {
      this.#strikes.delete(strike.id);
      throw error;
    }
    return reportOf(strike);
  }

  /** Each strikes when its time comes; what cannot then is withheld. */
  play(faults: readonly LiveFault[]): FaultReport[] {
    return faults.map((fault) => {
      const strike = this.#add(fault);
      strike.timer = setTimeout(() => this.#due(strike), fault.atMs);
      return reportOf(strike);
    });
  }

  observe(observation: Observation): void {
    for (const strike of this.#strikes.values()) {
      if (strike.watch === null || !strike.watch.observe(observation)) continue;
      strike.watch = null;
      strike.seen = [this.#state.roster.machineOf(subjectOf(observation))];
      strike.timer = setTimeout(
        () => this.#begin(strike).catch(() => {}),
        strike.fault.when!.afterMs,
      );
    }
  }

  /** Null where there is no such fault. Ending one that is over changes nothing. */
  end(id: number): FaultReport | null {
    const strike = this.#strikes.get(id);
    if (strike === undefined) return null;
    this.#end(strike);
    return reportOf(strike);
  }

  endAll(): FaultReport[] {
    const open = [...this.#strikes.values()].filter(({ phase }) => phase !== 'withheld');
    const ending = open.filter(({ phase }) => phase !== 'over');
    for (const strike of ending) this.#end(strike);
    return ending.map(reportOf);
  }

  reports(): FaultReport[] {
    return [...this.#strikes.values()].map(reportOf);
  }

  #add(fault: LiveFault): Strike {
    const id = ++this.#lastId;
    const strike: Strike = {
      id,
      fault,
      phase: 'waiting',
      struck: nobody,
      active: null,
      effect: {},
      why: null,
      timer: null,
      watch: null,
      seen: [],
    };
    this.#strikes.set(id, strike);
    for (const [old, { phase }] of this.#strikes) {
      if (this.#strikes.size <= mostKept) break;
      if (phase === 'over' || phase === 'withheld') this.#strikes.delete(old);
    }
    return strike;
  }

  #due(strike: Strike): void {
    const { when } = strike.fault;
    if (when === undefined) this.#begin(strike).catch(() => {});
    else strike.watch = new Watch(when, machineOf, this.#state.view);
  }

  async #begin(strike: Strike): Promise<void> {
    const { fault } = strike;
    strike.timer = null;
    try {
      if (fault.needs !== 'nothing' && !this.#state.snapshot().isHealthy) {
        throw new RangeError('the cluster is not healthy');
      }
      const { view, roster } = this.#state;
      strike.struck = struckBy(fault.target, {
        view,
        roster,
        lastStruck: this.#lastStruck,
        seen: strike.seen,
      });
      const problem = problemOf(fault, strike.struck);
      if (problem !== null) throw new RangeError(problem);
      strike.phase = 'in force';
      strike.active = await liveKindOf(fault).strike(fault, strike.struck, this.#arena);
    } catch (error) {
      strike.phase = 'withheld';
      strike.why = (error as Error).message;
      throw error;
    }
    this.#lastStruck = strike.struck.machines;
    if (strike.phase !== 'in force') strike.active.end();
    else if (fault.durationMs !== undefined) {
      strike.timer = setTimeout(() => this.#end(strike), fault.durationMs);
    }
  }

  #end(strike: Strike): void {
    const { phase, active, timer, fault } = strike;
    if (phase === 'over' || phase === 'withheld') return;
    if (timer !== null) clearTimeout(timer);
    if (phase === 'waiting') {
      strike.phase = 'withheld';
      strike.why =
        strike.watch === null
          ? 'it was ended before it started'
          : triggerNeverFired(fault.when!, currentName(fault.when!.seen));
      strike.watch = null;
      return;
    }
    strike.effect = effectOf(strike);
    strike.phase = 'over';
    active?.end();
  }
}

function problemOf(fault: LiveFault, { machines, client }: Struck): string | null {
  if (machines.length === 0) return `${fault.target}: no broker has that role at the moment`;
  if (client === null || liveKindOf(fault).onClients) return null;
  return `${fault.kind} applies only to brokers, not to ${fault.target}: target a broker, or use isolate or disconnect`;
}

const effectOf = ({ active, effect }: Strike): FaultReport['effect'] =>
  Object.fromEntries(Object.entries(active?.effect() ?? effect).filter(([, count]) => count !== 0));

function reportOf(strike: Strike): FaultReport {
  const { id, fault, phase, struck, why, effect } = strike;
  return {
    id,
    kind: fault.kind,
    target: fault.target,
    phase,
    struck: [...struck.machines],
    effect: phase === 'in force' ? effectOf(strike) : effect,
    why,
  };
}

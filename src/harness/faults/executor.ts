/**
 * Carries out a plan: each fault strikes at its time or when its trigger is seen, ends after its
 * duration, and is reported with whom it struck and what it did. A fault whose needs are not met
 * when its time comes is withheld.
 */
import { microsToMs, msToMicros } from '../../base/time.ts';
import { storedName } from '../../kafka-suite/faults/aliases.ts';
import type { Arena } from '../../kafka-suite/faults/arena.ts';
import { Budget } from '../../kafka-suite/faults/budget.ts';
import {
  completeFault,
  type Fault,
  type FaultKindName,
  kindOf,
} from '../../kafka-suite/faults/registry.ts';
import type { Moment } from '../../kafka-suite/faults/sights.ts';
import { resolveTarget } from '../../kafka-suite/faults/targets/registry.ts';
import type { ActiveFault, AnyFaultKind, Effect } from './kind.ts';
import { type Placement, place } from './placement.ts';
import type { Stage } from './targets/target.ts';
import { subjectOf, triggerNeverFired, Watch } from './trigger.ts';

/** The outcome of one fault of the plan. */
export interface FaultReport {
  /** Its index in the plan. */
  readonly id: number;
  readonly kind: FaultKindName;
  /** Virtual milliseconds since the trial began; −1 if its trigger never fired. */
  readonly at: number;
  /** As planned: a machine or a role. */
  readonly target: string;
  /** The affected machines, with counters of the effect on each. Empty if it was skipped. */
  readonly struck: readonly { readonly machine: string; readonly effect: Effect }[];
  /** Why it was skipped; null if it was injected. */
  readonly withheld: string | null;
  readonly tookEffect: boolean;
  /** The `messages` of a custom kind. */
  readonly words?: AnyFaultKind['words'];
}

interface Strike {
  readonly id: number;
  readonly fault: Fault;
  readonly atMs: number;
  readonly struck: readonly { readonly machine: string; readonly active: ActiveFault }[];
  readonly placed: Placement;
  readonly withheld: string | null;
}

/** A fault that waits to see its trigger. */
interface Armed {
  readonly id: number;
  readonly fault: Fault;
  readonly afterMs: number;
  readonly watch: Watch;
}

/** What a trace is told of a fault. */
export interface FaultFact {
  readonly is: 'fault';
  readonly step: 'strikes' | 'ends' | 'withheld';
  /** Its index in the plan. */
  readonly id: number;
  readonly kind: FaultKindName;
  readonly target: string;
  readonly machines?: readonly string[];
  readonly durationMs?: number;
  /** Why it does not strike. */
  readonly withheld?: string;
}

const faultFact = (
  step: FaultFact['step'],
  id: number,
  { kind, target }: Fault,
  more: Partial<FaultFact>,
): FaultFact => ({ is: 'fault', step, id, kind, target, ...more });

/** Part of the digest: the same for a current name and its former one. */
const labelOf = ({ kind, target }: Fault): string => `${storedName(kind)} on ${storedName(target)}`;

const nowhere: Placement = {
  counted: [],
  injected: [],
  affected: [],
  reason: 'no machine has that role',
};

export class FaultExecutor {
  readonly #arena: Arena;
  readonly #kinds: readonly AnyFaultKind[];
  readonly #budget: Budget;
  readonly #strikes: Strike[] = [];
  readonly #inForce = new Set<Strike>();
  #armed: Armed[] = [];
  #lastStruck: readonly string[] = [];
  #over = false;

  /** `kinds`: those that the scenario brings. */
  constructor(arena: Arena, kinds: readonly AnyFaultKind[] = []) {
    this.#arena = arena;
    this.#kinds = kinds;
    this.#budget = new Budget(arena, kinds);
  }

  /** Schedules all faults, counted from now, but for those struck by hand. */
  begin(faults: readonly Fault[]): void {
    for (const [id, planned] of faults.entries()) {
      if (planned.byHand === true) continue;
      const fault = completeFault(planned, this.#kinds);
      const label = `fault ${labelOf(fault)}`;
      this.#arena.world.schedule(msToMicros(fault.atMs), label, () => this.#begin(id, fault));
    }
  }

  /** Strikes at once, between two events, unless it is withheld. */
  strikeByHand(id: number, planned: Fault): void {
    this.#strike(id, completeFault(planned, this.#kinds));
  }

  /** Told whatever the cluster shows, inside the event in which it happens. */
  observe(observation: Moment): void {
    for (const armed of this.#armed)
      if (armed.watch.observe(observation)) this.#triggered(armed, observation);
  }

  /** Apart from the loop that looks: there its closures would cost a context each time. */
  #triggered(armed: Armed, observation: Moment): void {
    const { clients, machineOf } = this.#arena.roster;
    const asked =
      observation.kind === 'answered' ? clients.filter((one) => one === observation.asker) : [];
    const seen = { seen: [machineOf(subjectOf(observation))], asked };
    this.#armed = this.#armed.filter((one) => one !== armed);
    const { id, fault, afterMs } = armed;
    const label = `fault ${labelOf(fault)}`;
    this.#arena.world.schedule(msToMicros(afterMs), label, () => this.#strike(id, fault, seen));
  }

  /** Ends whatever is still in force; from now on nothing strikes. */
  endAll(): void {
    this.#over = true;
    for (const { id, fault } of this.#armed) {
      this.#withhold(id, fault, -1, triggerNeverFired(fault.when!));
    }
    this.#armed = [];
    for (const strike of [...this.#inForce]) this.#end(strike);
  }

  reports(): FaultReport[] {
    return this.#strikes.map(({ id, fault, atMs, struck, placed, withheld }) => {
      const effects = placed.affected.map((machine) => {
        const { active } = struck.find((one) => one.machine === machine)!;
        return { machine, effect: active.effect() };
      });
      return {
        id,
        kind: fault.kind,
        at: atMs,
        target: fault.target,
        struck: effects,
        withheld,
        tookEffect: effects.some(({ effect }) => Object.values(effect).some((n) => n !== 0)),
        ...this.#ownWords(fault),
      };
    });
  }

  #ownWords({ kind }: Fault): Pick<FaultReport, 'words'> {
    const own = this.#kinds.find(({ name }) => name === kind);
    return own === undefined ? {} : { words: own.words };
  }

  #begin(id: number, fault: Fault): void {
    if (fault.when === undefined) {
      this.#strike(id, fault);
      return;
    }
    const { roster, view } = this.#arena;
    const instances = roster.own.get(fault.when.of ?? '');
    const watch = new Watch(fault.when, roster.machineOf, view, instances);
    this.#armed.push({ id, fault, afterMs: fault.when.afterMs, watch });
  }

  #strike(id: number, fault: Fault, seen: Pick<Stage, 'seen' | 'asked'> = { seen: [] }): void {
    if (this.#over) return;
    const { world, roster, view } = this.#arena;
    const atMs = microsToMs(world.now);
    const stage = { roster, view, lastStruck: this.#lastStruck, ...seen };
    const machines = resolveTarget(fault.target, stage);
    const kind = kindOf(fault, this.#kinds);
    const placed = machines.length === 0 ? nowhere : place(kind, fault, machines, roster);
    const { counted, injected, affected, reason } = placed;
    const skip =
      counted.length === 0
        ? { label: 'nobody has that role', reason: reason! }
        : this.#budget.unmetNeed(fault, counted);
    const skipped = (withheld: string) => () => faultFact('withheld', id, fault, { withheld });
    if (skip !== null) {
      world.note('fault withheld', `${labelOf(fault)}: ${skip.label}`, skipped(skip.reason));
      this.#withhold(id, fault, atMs, skip.reason);
      return;
    }
    const { durationMs } = fault;
    world.note(
      'fault',
      `${labelOf(fault)} (${counted.join(', ')}) for ${durationMs} ms`,
      reason === null
        ? () => faultFact('strikes', id, fault, { machines: affected, durationMs })
        : skipped(reason),
    );
    this.#lastStruck = counted;
    const struck = injected.map((name) => {
      const strike = { fault, machine: world.machine(name), machines: counted, arena: this.#arena };
      return { machine: name, active: kind.strike(strike) };
    });
    const strike: Strike = { id, fault, atMs, struck, placed, withheld: reason };
    this.#strikes.push(strike);
    this.#inForce.add(strike);
    this.#budget.struck(fault, counted);
    world.schedule(msToMicros(durationMs), `end of ${labelOf(fault)}`, () => this.#end(strike));
  }

  #withhold(id: number, fault: Fault, atMs: number, withheld: string): void {
    this.#strikes.push({ id, fault, atMs, struck: [], placed: nowhere, withheld });
  }

  #end(strike: Strike): void {
    if (!this.#inForce.delete(strike)) return;
    const { id, fault, placed } = strike;
    const { counted, affected: machines } = placed;
    this.#arena.world.note(
      'fault ends',
      `${storedName(fault.kind)} on ${counted.join(', ')}`,
      machines.length === 0 ? undefined : () => faultFact('ends', id, fault, { machines }),
    );
    for (const { active } of strike.struck) active.end();
    this.#budget.ended(strike.fault);
  }
}

/**
 * Carries out a plan: each fault hits at its time or when its trigger is seen, ends after its
 * duration, and is reported with whom it hit and what it did. A fault whose needs are not met
 * when its time comes is skipped, unless `waitMs` lets it wait for them.
 */

import { microsToMs, msToMicros } from '../../base/time.ts';
import type { World } from '../../sim/world.ts';
import type { BaseFault } from './fields.ts';
import type { ActiveFault, Effect, Kind, Turn } from './kind.ts';
import type { Placement } from './placement.ts';
import type { FaultRules, TriggerSubjects } from './rules.ts';
import { Timetable } from './timetable.ts';
import { triggerNeverFired } from './trigger.ts';
import { type Subjects, whenApplicable } from './wait.ts';

/** The outcome of one fault of the plan. */
export interface BaseFaultReport {
  /** Its index in the plan. The turns of one fault share it. */
  readonly id: number;
  readonly kind: string;
  /** Virtual milliseconds since the trial began; −1 if it was still waiting when chaos ended. */
  readonly at: number;
  /** For a pair that ends a process, the time of its first fault. `at` is that of its second. */
  readonly beganAt?: number;
  /** As planned: a machine or a role. */
  readonly target: string;
  /** The affected machines, with counters of the effect on each. Empty if it was skipped. */
  readonly affected: readonly { readonly machine: string; readonly effect: Effect }[];
  /** Why it was skipped; null if it was injected. */
  readonly skipped: string | null;
  readonly tookEffect: boolean;
  /** The effect at which an `at-effect` fault acted. */
  readonly operation?: string;
  /** The part of the service mix that it belongs to, which `faults.service.without` can name. */
  readonly mixPart?: string;
  /** The `messages` of a custom kind. */
  readonly words?: Kind['messages'];
}

const timesOf = ({
  atUs,
  beganUs = atUs,
}: Pick<Turn, 'atUs' | 'beganUs'>): Pick<BaseFaultReport, 'at' | 'beganAt'> => ({
  at: microsToMs(atUs),
  ...(beganUs < atUs && { beganAt: microsToMs(beganUs) }),
});

interface InjectionState {
  readonly id: number;
  readonly fault: BaseFault;
  readonly atMs: number;
  readonly started: readonly { readonly machine: string; readonly active: ActiveFault }[];
  readonly placed: Placement;
  readonly skipped: string | null;
}

/** A fault that waits to see its trigger. */
interface Armed {
  readonly id: number;
  readonly fault: BaseFault;
  readonly afterMs: number;
  readonly watch: (event: never) => TriggerSubjects | null;
}

/** What a trace is told of a fault. */
export interface FaultFact {
  readonly is: 'fault';
  readonly step: 'begins' | 'ends' | 'skipped';
  /** What a kind that has several actions does now. */
  readonly action?: string;
  /** Its index in the plan. */
  readonly id: number;
  readonly kind: string;
  readonly target: string;
  readonly machines?: readonly string[];
  readonly durationMs?: number;
  /** The `story` of a custom kind, which a reader of the trace cannot look up. */
  readonly story?: string;
  /** Why it is not injected. */
  readonly skipped?: string;
}

const faultFact = (
  step: FaultFact['step'],
  id: number,
  { kind, target }: BaseFault,
  more: Partial<FaultFact>,
): FaultFact => ({ is: 'fault', step, id, kind, target, ...more });

/** Part of the digest. */
const labelOf = ({ kind, target }: BaseFault): string => `${kind} on ${target}`;

const nowhere: Placement = {
  counted: [],
  injected: [],
  affected: [],
  reason: 'no machine has that role',
};

export class FaultExecutor {
  readonly timetable: Timetable;
  readonly #rules: FaultRules;
  readonly #world: World;
  readonly #injections: InjectionState[] = [];
  readonly #inForce = new Set<InjectionState>();
  /** Faults that are due and wait until they apply, by their index in the plan. */
  readonly #waiting = new Map<number, { readonly fault: BaseFault; cancel(): void }>();
  #armed: Armed[] = [];
  #previousTarget: readonly string[] = [];
  #over = false;

  constructor(rules: FaultRules) {
    this.#rules = rules;
    this.#world = rules.context.world;
    this.timetable = new Timetable(this.#world, (fault) => rules.awaitsRecovery?.(fault) === true);
  }

  /** Schedules all faults, counted from now, except those that are injected manually. */
  begin(faults: readonly BaseFault[]): void {
    for (const [id, planned] of faults.entries()) {
      if (planned.byHand === true) continue;
      const fault = this.#rules.complete(planned);
      const label = `fault ${labelOf(fault)}`;
      this.timetable.add({ id, fault, label, start: () => this.#begin(id, fault) });
    }
  }

  /** Injects a fault at once, between two events, unless it is skipped. */
  injectManually(id: number, planned: BaseFault): void {
    this.#due(id, this.#rules.complete(planned));
  }

  /** Called with each event that can fire a trigger. */
  observe(event: never): void {
    for (const armed of this.#armed) {
      const subjects = armed.watch(event);
      if (subjects !== null) this.#triggered(armed, subjects);
    }
  }

  /** Separate from the loop in `observe`, where its closures would cost a context per event. */
  #triggered(armed: Armed, subjects: TriggerSubjects): void {
    this.#armed = this.#armed.filter((one) => one !== armed);
    const { id, fault, afterMs } = armed;
    const label = `fault ${labelOf(fault)}`;
    this.#world.schedule(msToMicros(afterMs), label, () => this.#due(id, fault, subjects));
  }

  /** Ends whatever is still in force; from now on nothing hits. */
  endAll(): void {
    this.#over = true;
    for (const { id, fault } of this.timetable.close())
      this.#skip(id, fault, -1, 'a service had not recovered from an earlier fault');
    for (const { id, fault } of this.#armed) {
      this.#skip(id, fault, -1, triggerNeverFired(fault.when!));
    }
    this.#armed = [];
    for (const [id, { fault, cancel }] of this.#waiting) {
      cancel();
      this.#skip(id, fault, -1, 'the chaos phase ended while it waited');
    }
    this.#waiting.clear();
    for (const injection of [...this.#inForce]) this.#end(injection);
  }

  reports(): BaseFaultReport[] {
    return this.#injections.flatMap(({ id, fault, atMs, started, placed, skipped }) => {
      const effects = placed.affected.map((machine) => {
        const { active } = started.find((one) => one.machine === machine)!;
        return { machine, effect: active.effect() };
      });
      const acted = started[0]?.active.acted?.();
      const report: BaseFaultReport = {
        id,
        kind: fault.kind,
        at: atMs,
        ...(acted && { ...timesOf(acted), operation: acted.operation }),
        target: fault.target,
        ...(fault.mixPart && { mixPart: fault.mixPart }),
        affected: effects,
        skipped,
        tookEffect: effects.some(({ effect }) => Object.values(effect).some((n) => n !== 0)),
        ...(this.#rules.isCustom(fault) ? { words: this.#rules.kindOf(fault).messages } : {}),
      };
      const turns = started[0]?.active.turns?.() ?? [];
      if (turns.length === 0) return report;
      return turns.map(({ machine, effect, operation, mixPart, ...times }) => ({
        ...report,
        ...(mixPart && { mixPart }),
        ...timesOf(times),
        ...(operation !== undefined && { operation }),
        affected: [{ machine, effect }],
        tookEffect: true,
      }));
    });
  }

  #begin(id: number, fault: BaseFault): void {
    if (fault.when === undefined) {
      this.#due(id, fault);
      return;
    }
    const watch = this.#rules.watch(fault.when);
    this.#armed.push({ id, fault, afterMs: fault.when.afterMs, watch });
  }

  #due(id: number, fault: BaseFault, seen: TriggerSubjects = { seen: [] }): void {
    if (this.#over) return;
    const subjects = { previousTarget: this.#previousTarget, ...seen };
    const cancel = whenApplicable(this.#rules, fault, subjects, () => {
      this.#waiting.delete(id);
      this.#inject(id, fault, subjects);
    });
    if (cancel !== null) this.#waiting.set(id, { fault, cancel });
  }

  #inject(id: number, fault: BaseFault, subjects: Subjects): void {
    const rules = this.#rules;
    const { context, budget } = rules;
    const { world } = context;
    const atMs = microsToMs(world.now);
    if (rules.isCutOff?.(fault)) {
      this.#skip(id, fault, atMs, 'the control has no fault from this time on');
      return;
    }
    const machines = rules.resolve(fault.target, subjects);
    const placed = machines.length === 0 ? nowhere : rules.place(fault, machines);
    const { counted, injected, affected, reason } = placed;
    const skip =
      counted.length === 0
        ? { label: 'nobody has that role', reason: reason! }
        : budget.unmetNeed(fault, counted);
    const skipped = (why: string) => () => faultFact('skipped', id, fault, { skipped: why });
    if (skip !== null) {
      world.note('fault skipped', `${labelOf(fault)}: ${skip.label}`, skipped(skip.reason));
      this.#skip(id, fault, atMs, skip.reason);
      return;
    }
    const { durationMs } = fault;
    const { waits, story } = rules.kindOf(fault);
    const custom = rules.isCustom(fault) && story !== undefined && { story };
    const begins = waits
      ? undefined
      : () => faultFact('begins', id, fault, { machines: affected, durationMs, ...custom });
    world.note(
      'fault',
      `${labelOf(fault)} (${counted.join(', ')}) for ${durationMs} ms`,
      reason === null ? begins : skipped(reason),
    );
    this.#previousTarget = counted;
    const started = injected.map((name) => {
      const injection = {
        fault,
        machine: world.machine(name),
        machines: counted,
        context,
        announce: (forMs: number, action?: string) =>
          this.#announce(id, fault, name, forMs, action),
      };
      return { machine: name, active: rules.kindOf(fault).inject(injection) };
    });
    const injection: InjectionState = { id, fault, atMs, started, placed, skipped: reason };
    this.#injections.push(injection);
    this.#inForce.add(injection);
    budget.injected?.(fault, counted);
    world.schedule(msToMicros(durationMs), `end of ${labelOf(fault)}`, () => this.#end(injection));
  }

  #announce(
    id: number,
    fault: BaseFault,
    machine: string,
    durationMs: number,
    action?: string,
  ): () => void {
    const machines = [machine];
    this.#world.tell(machine, () =>
      faultFact('begins', id, fault, { machines, durationMs, ...(action && { action }) }),
    );
    return () => this.#world.tell(machine, () => faultFact('ends', id, fault, { machines }));
  }

  #skip(id: number, fault: BaseFault, atMs: number, skipped: string): void {
    this.#injections.push({ id, fault, atMs, started: [], placed: nowhere, skipped });
  }

  #end(injection: InjectionState): void {
    if (!this.#inForce.delete(injection)) return;
    const { id, fault, placed } = injection;
    const { counted, affected: machines } = placed;
    this.#world.note(
      'fault ends',
      `${fault.kind} on ${counted.join(', ')}`,
      machines.length === 0 || this.#rules.kindOf(fault).waits
        ? undefined
        : () => faultFact('ends', id, fault, { machines }),
    );
    for (const { active } of injection.started) active.end();
    this.#rules.budget.ended?.(injection.fault);
  }
}

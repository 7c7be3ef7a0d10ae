/**
 * The parts of one trial: its world, system, faults and checks. Constructing it validates the
 * scenario and the plan, and runs nothing. Virtual time advances only through its methods.
 */

import type { Micros } from '../../base/ids.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { EscapeError } from '../../sim/guard.ts';
import { SimRandom } from '../../sim/random.ts';
import type { DigestRecording } from '../../sim/trace.ts';
import { World } from '../../sim/world.ts';
import { Channel } from '../check/channel.ts';
import { type BaseViolation, staysSuspicion } from '../check/check.ts';
import { converges, unhandledException } from '../check/properties.ts';
import { CheckRunner } from '../check/runner.ts';
import type { BaseFaultReport } from '../faults/executor.ts';
import { FaultExecutor } from '../faults/executor.ts';
import type { BasePlan } from '../scenario/plan.ts';
import { planOfScenario } from '../scenario/regression.ts';
import type { BaseScenario } from '../scenario/scenario.ts';
import { latencyOf } from '../scenario/scenario.ts';
import type { Running, System, TrialContext } from '../system.ts';
import type { PhaseName } from '../trace/record.ts';
import type { TrialOptions } from './options.ts';

/** Ends a trial before its last phase: simulated code threw, or the verdict is already known. */
export class EndedEarly extends Error {}

/** How often a trial checks whether the system is healthy. */
export const healthStepUs = secondsToMicros(0.5);

/** What has not happened within this multiple of its deadline counts as never happening. */
const patience = 10;

export class Trial implements TrialContext {
  readonly system: System;
  readonly scenario: BaseScenario;
  readonly given: BaseScenario;
  readonly seed: string;
  readonly options: TrialOptions;
  readonly world: World;
  readonly digests: DigestRecording | null;
  readonly #events = new Channel<Record<string, never>>();
  readonly checks = new CheckRunner(this.#events);
  readonly report = this.checks.report;
  readonly isolated = this.checks.isolated;
  readonly running: Running;
  readonly faults: FaultExecutor;
  phase: PhaseName = 'set-up';
  readonly #times = { chaosUs: -1, healingUs: Infinity, calmUs: Infinity };
  #plan: BasePlan;
  /** For `explain`: the moment at which all faults end and the randomness changes. */
  #future: TrialOptions['future'];

  constructor(system: System, scenario: BaseScenario, seed: string, options: TrialOptions = {}) {
    system.validate(scenario);
    const fixed = planOfScenario(scenario, system.planSchema);
    // A regression keeps the randomness of the scenario in which its plan was found.
    const worldSeed = `${fixed?.scenario ?? scenario.name}/${seed}`;
    this.#plan =
      options.plan ??
      (fixed && { ...fixed, scenario: scenario.name, seed }) ??
      system.generatePlan(scenario, seed, new SimRandom(worldSeed, 'plan/'), options);
    this.system = system;
    this.scenario = system.configure(scenario, this.#plan, options);
    this.given = scenario;
    this.seed = seed;
    this.options = options;
    this.#future = options.future;
    // A plan can change the world's randomness without changing the seed.
    const { chance: variant } = this.#plan;
    const { startDate } = this.scenario;
    this.world = new World({
      seed: variant === undefined ? worldSeed : `${worldSeed}/${variant}`,
      ...(startDate !== undefined && { startMs: Date.parse(startDate) }),
      tieBreak: 'random',
      splitWrites: true,
      trace: options.trace ?? null,
      network: { latency: latencyOf(this.scenario.network) },
    });
    const mostDigests = options.recordDigests === true ? Infinity : options.keptDigests;
    this.digests = mostDigests ? this.world.recordDigests(mostDigests) : null;
    this.running = system.create(this, options);
    this.checks.ledger.guarantees = this.running.promises;
    this.world.countRisksIn(this.checks.ledger);
    this.faults = new FaultExecutor(this.running.faults);
    const trigger = (event: never): void => this.faults.observe(event);
    this.#events.subscribe((kind) => (this.running.faults.canTrigger(kind) ? trigger : undefined));
    for (const check of this.running.checks) this.checks.add(check);
    options.watch?.(
      () => this.world.now,
      (reason) => this.world.end(reason),
      () => ({
        scenario: scenario.name,
        purpose: options.purpose ?? 'the trial',
        phase: this.phase,
        backlog: this.running.backlog?.(),
        machine: this.world.network.kernel.current?.machine,
      }),
    );
  }

  get plan(): BasePlan {
    return this.#plan;
  }

  get times(): TrialContext['times'] {
    return this.#times;
  }

  /** Records manual faults in the plan. */
  amend(plan: BasePlan): void {
    this.#plan = plan;
  }

  markTime(name: keyof TrialContext['times']): void {
    this.#times[name] = this.world.now;
  }

  channel<Events>(): Channel<Events> {
    return this.#events as Channel<Events>;
  }

  faultReports(): BaseFaultReport[] {
    return this.faults.reports();
  }

  /** Whether the trial cannot pass any more, or has the violation that `until` names. */
  get canStop(): boolean {
    const { until = null } = this.options;
    if (this.running.isHopeless?.() === true) return true;
    if (until === null) return false;
    return until === 'anything'
      ? this.checks.hasFoundCause(this.#counts, this.world.now)
      : this.checks.hasFound(until);
  }

  readonly #counts = (violation: BaseViolation): boolean => {
    const { breaks, mayBreak } = this.scenario;
    const isOptional = staysSuspicion(violation, this.running);
    return !mayBreak.includes(violation.property) && (violation.property === breaks || !isOptional);
  };

  get #mayEndEarly(): boolean {
    return (this.options.until ?? null) !== null || this.running.isHopeless !== undefined;
  }

  async runUntil(time: Micros): Promise<void> {
    const future = this.#future ?? null;
    if (future !== null && future.fromUs <= time) {
      this.#future = null;
      await this.runUntil(Math.max(future.fromUs, this.world.now));
      this.world.random.reseed(future.seed);
      this.faults.endAll();
    }
    if (!this.#mayEndEarly) await this.world.runUntil(time);
    else await this.world.runWhile(() => !this.canStop, time);
    this.#endEarly();
  }

  async runWhile(condition: () => boolean, limit: Micros): Promise<void> {
    const isWanted = this.#mayEndEarly ? () => condition() && !this.canStop : condition;
    await this.world.runWhile(isWanted, limit);
    this.#endEarly();
  }

  async awaitHealth(since: string, onStep: () => void = () => {}): Promise<void> {
    const { world, running } = this;
    const { healWithinMs } = this.scenario.phases;
    const deadline = world.now + msToMicros(healWithinMs);
    while (running.whyUnhealthy() !== null && world.now < deadline) {
      await this.runUntil(Math.min(deadline, world.now + healthStepUs));
      onStep();
    }
    const left = running.whyUnhealthy();
    if (left === null) return;
    const about = { obstacle: `${healWithinMs} ms after ${since} ${left}` };
    const finding = { about, atUs: world.now, evidence: running.state() };
    const isStuck = (): boolean => running.whyUnhealthy() !== null;
    const isLate = await this.recovers(converges, msToMicros(healWithinMs), isStuck);
    const knownFinding = running.knownFindingOf?.(converges.name, finding);
    this.report(converges, { ...finding, isLate, knownFinding });
  }

  async recovers(
    { name }: { readonly name: string },
    withinUs: Micros,
    isStuck: () => boolean,
  ): Promise<boolean> {
    const { world, running, scenario } = this;
    const isNamed = scenario.breaks === name || scenario.mayBreak.includes(name);
    if (running.isStrict !== false || isNamed) return false;
    const limitUs = world.now + patience * withinUs;
    running.onOverdue?.(true);
    while (isStuck() && world.now < limitUs) await this.runUntil(world.now + healthStepUs);
    running.onOverdue?.(false);
    return !isStuck();
  }

  #endEarly(): void {
    const { failure, failedOn, now: atUs } = this.world;
    if (failure === null) {
      if (this.canStop) throw new EndedEarly();
      return;
    }
    if (failedOn === null || this.#events.hasFailed || failure instanceof EscapeError) {
      failure.message += ` (scenario ${this.scenario.name}, seed ${this.seed}, t=${atUs} us, event ${this.world.events})`;
      throw failure;
    }
    const { name, message } = failure;
    const about = { machine: failedOn, message: `${name}: ${message}` };
    const thrown = { is: 'exception', atUs, machine: failedOn, name, message } as const;
    this.report(unhandledException, { about, atUs, evidence: [thrown] });
    throw new EndedEarly();
  }
}

/**
 * The interface between the harness and a system under test. The harness owns the world, the
 * phases, the faults, the checks' isolation and the verdict. The system supplies everything else.
 */

import type * as z from 'zod';
import type { Micros } from '../base/ids.ts';
import type { RandomSource } from '../host/random.ts';
import type { World } from '../sim/world.ts';
import type { Channel } from './check/channel.ts';
import type { BaseFinding, BaseReport, Check } from './check/check.ts';
import type { Promises } from './check/ledger.ts';
import type { CheckRunner } from './check/runner.ts';
import type { BaseFaultReport } from './faults/executor.ts';
import type { FaultRules } from './faults/rules.ts';
import type { Backlog, TrialOptions } from './run/options.ts';
import type { BaseResult } from './run/result.ts';
import type { BasePlan } from './scenario/plan.ts';
import type { BaseScenario } from './scenario/scenario.ts';
import type { BaseCoverage } from './search/coverage/coverage.ts';
import type { SearchRules } from './search/rules.ts';
import type { PhaseName } from './trace/record.ts';

export interface System<S extends BaseScenario = BaseScenario, P extends BasePlan = BasePlan> {
  readonly planSchema: z.ZodObject;
  /** Throws InvalidInputError for a scenario that cannot run, whatever its plan. */
  validate(scenario: S): void;
  generatePlan(scenario: S, seed: string, random: RandomSource, options?: TrialOptions): P;
  /** The scenario with the plan's configuration. Throws InvalidInputError if they do not fit. */
  configure(scenario: S, plan: P, options?: TrialOptions): S;
  /** Builds the parts of one trial. It must not start anything. */
  create(trial: TrialContext<S, P>, options: TrialOptions): Running;
  /** The properties whose messages reports know. Results include the messages of any other. */
  readonly builtInProperties: readonly string[];
  /** Whether the scenario defines this property, although a built-in one has its name. */
  isOwn?(scenario: BaseScenario, property: { readonly sentence: string }): boolean;
  createCoverage(): BaseCoverage;
  readonly search: SearchRules;
}

/** What a system can do in one trial. */
export interface TrialContext<
  S extends BaseScenario = BaseScenario,
  P extends BasePlan = BasePlan,
> {
  readonly scenario: S;
  /** The scenario before the plan has replaced any of its fields. */
  readonly given?: S | undefined;
  /** Manual faults are added to it while the trial runs. */
  readonly plan: P;
  readonly world: World;
  /** The only way from the system to checks and triggers. */
  channel<Events>(): Channel<Events>;
  readonly report: BaseReport;
  /** For a check that runs at a moment of the system's choice. */
  readonly isolated: CheckRunner<unknown>['isolated'];
  /** When chaos began (−1 before), when all faults ended, and when the system was healthy again. */
  readonly times: Readonly<Record<'chaosUs' | 'healingUs' | 'calmUs', Micros>>;
  faultReports(): BaseFaultReport[];
  /** Both throw to end the trial early. The system must not catch that. */
  runUntil(time: Micros): Promise<void>;
  runWhile(condition: () => boolean, limit: Micros): Promise<void>;
  /**
   * Call it when a deadline of `withinUs` has passed. Runs on for ten times as long, and returns
   * whether `isStuck` ended. If a missed deadline decides the trial anyway, it returns false at
   * once.
   */
  recovers(
    property: { readonly name: string },
    withinUs: Micros,
    isStuck: () => boolean,
  ): Promise<boolean>;
  /** Runs until the system is healthy, and reports it if that takes too long after `since`. */
  awaitHealth(since: string, onStep?: () => void): Promise<void>;
}

/** One instance of a system. The phases call its methods in the order in which they are listed. */
export interface Running {
  // biome-ignore lint/suspicious/noExplicitAny: each system has its own events
  readonly checks: readonly Check<any>[];
  readonly faults: FaultRules;
  /** If absent, every property is guaranteed. */
  readonly promises?: Promises;
  /** If false, diagnostics and missed deadlines are suspicions. Absent if the system has none. */
  readonly isStrict?: boolean;
  /** See `Strictness`. */
  readonly doubted?: ReadonlySet<string>;
  /** The known bug of the system that explains a violation which the harness itself reports. */
  knownFindingOf?(property: string, finding: BaseFinding): string | undefined;
  /** The trial runs on after a missed deadline, or has done so. Its load can rest meanwhile. */
  onOverdue?(isRunningOn: boolean): void;
  /** Subscribes whatever must see an event after the checks. */
  listen?(): void;
  onPhase?(phase: PhaseName): void;
  /** Starts the nodes. Throws Inconclusive if the system does not come up. */
  setUp(): Promise<void>;
  /** Starts the clients. */
  startLoad(): Promise<void>;
  /** All faults have just ended. The returned function is called at each step of healing. */
  onHealing?(): () => void;
  /** Runs between healing and the calm phase. */
  settle?(): Promise<void>;
  /** Lets the clients catch up after the calm phase. */
  drain?(): Promise<void>;
  /** Final reads and audits. */
  finish?(): Promise<void>;
  summarize(): Summary;

  /** Null if the system is healthy. */
  whyUnhealthy(): string | null;
  /** Its current state, as evidence that it is unhealthy. */
  state(): BaseFinding['evidence'];
  /** Throws InvalidInputError if a manual fault, the last of `plan`, does not apply. */
  validateManual(plan: BasePlan): void;
  /** If present, it is asked after each event, and true ends the trial. */
  readonly isHopeless?: (() => boolean) | undefined;
  /**
   * If present and true, chaos does not go on beyond `chaosMs` for the durations of the faults.
   * `plannedUs` is the present time, less the time for which faults were held back.
   */
  readonly areFaultsOver?: ((plannedUs?: Micros) => boolean) | undefined;
  /** If present and true, a wait for recovery has run out, and chaos ends. */
  readonly isStuck?: () => boolean;
  /**
   * If present, `isDue` is called during chaos, at the same moments in each run, with the time that
   * chaos has lasted. True ends chaos. Otherwise the call must change nothing.
   */
  readonly earlyEnd?: { isDue(lastedUs: Micros): boolean } | undefined;
  /** The time that Ordeal itself has added to the start, which does not count as warm-up. */
  warmUpDelayUs?(): number;
  /** The largest one, for progress lines. It is called at any time, and must change nothing. */
  backlog?(): Backlog | undefined;
}

export interface Summary {
  readonly operations: BaseResult['operations'];
  /** Why the checks saw too little for a pass; null if they saw enough. */
  readonly whyUnchecked: string | null;
  /** More fields of the result. */
  readonly extra?: object;
}

/** The trial cannot continue. The message becomes the reason of its verdict. */
export class Inconclusive extends Error {}

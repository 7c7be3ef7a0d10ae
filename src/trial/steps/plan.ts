/** The first step of a trial. It makes the plan, and decides which later steps apply. */

import { planOfScenario } from '../../harness/scenario/regression.ts';
import { isFlow } from '../../kafka-services/results/declare.ts';
import { flowAtLeastOnce } from '../../services/checks/properties.ts';
import { abilitiesOf } from '../../services/commands/abilities.ts';
import { ownMachinesOf } from '../../services/context/machines.ts';
import type { TraceSink } from '../../sim/trace.ts';
import { isCovered } from '../generate/cover.ts';
import { planOfSeed } from '../generate/plan.ts';
import type { TrialStart } from '../run/experiment.ts';
import { HeldTrace } from '../run/held-trace.ts';
import { checkScenario } from '../scenario/check-plan.ts';
import { configured, type Plan, planSchema } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Signature } from '../search/shrink/signature.ts';
import { checkFieldsInUse } from './idle-fields.ts';

export interface Needs {
  /**
   * Whether the trial may make extra runs: those that explain a failure, and those that try
   * variants of a regression test's saved plan.
   */
  readonly locates?: boolean | undefined;
  /** Whether the trial is part of a multi-seed run, which prints failures and writes reports. */
  readonly isOfSweep?: boolean | undefined;
  /**
   * Failures that need not be confirmed by a second run without JVM snapshots. `any` skips that run
   * for every failure.
   */
  readonly confirmed?: readonly Signature[] | 'any' | undefined;
  /** Whether the seed gets all its faults even after a loss, because that loss may be muted. */
  readonly runsInFull?: boolean | undefined;
  /** `traceIn` is set if a failure's report needs a trace. */
  readonly advice?: { readonly traceIn: string | null } | undefined;
}

/** The decisions made before a trial's first run: its plan, and which later steps apply. */
export interface Course {
  readonly start: TrialStart;
  /** The plan generated from the seed. Null if the request or the scenario supplies a plan. */
  readonly generated: Plan | null;
  /** Whether the first run is final, so a failure is not confirmed by a run without snapshots. */
  readonly isOnlyRun: boolean;
  readonly confirmed: readonly Signature[] | 'any';
  /** Whether variants of a saved failure's plan run if it passes now. See `isSituation`. */
  readonly triesSituation: boolean;
  /**
   * Whether the first run already records source lines and runs the broker checks, so that a
   * failure needs no replay to get them.
   */
  readonly recordsAll: boolean;
  /**
   * The caller's trace sink, if writing to it must wait until it is known which run is reported.
   * Null if no trace was requested, or if the first run writes it directly.
   */
  readonly lateTrace: TraceSink | null;
}

/**
 * Generates the fault plan from the seed unless one is supplied, and chooses the options of the
 * first run. Throws InvalidInputError for an invalid scenario.
 */
export function plan(asked: TrialStart, needs: Needs): Course {
  const { locates, isOfSweep, confirmed = [], runsInFull, advice } = needs;
  const { scenario, seed, options } = asked;
  const { trace = null, hand, engine } = options;
  checkFieldsInUse(scenario, options);
  const isGenerated = !options.plan && !scenario.plan;
  if (isGenerated) checkScenario(scenario);
  const generated = isGenerated ? planOfSeed(scenario, seed, options) : null;
  const can = abilitiesOf(engine);
  // Never substitute a second run if faults are injected by hand, which cannot be repeated, or if a
  // saved plan is being traced, which must run as it is.
  const isOnlyRun = Boolean(hand || (trace && !isGenerated));
  const mayBeReplaced = !isOnlyRun && generated && configured(scenario, generated, can).snapshots;
  const lateTrace = mayBeReplaced || !can.replays ? trace : null;
  const triesSituation = locates === true && isSituation(asked);
  const machines = [...ownMachinesOf(scenario).keys()].map((name) => scenario.machines[name]!);
  // Recording costs little beside real processes, and a replay would start them all again.
  const isAllReal = machines.length > 0 && machines.every(({ command }) => command !== undefined);
  const recordsAll =
    isOfSweep === true &&
    can.replays &&
    ((isAllReal && !options.apache) || (isCovered(scenario) && findsPlainBugs(generated)));
  const isWatched = isGenerated || givenPlanOf(asked)?.lossSeenAtMs !== undefined;
  const endsAtLoss = isWatched && can.replays && !hand && !runsInFull && mayEndAtLoss(scenario);
  return {
    start: {
      ...asked,
      options: {
        ...options,
        ...(generated && { plan: generated }),
        ...(endsAtLoss && { endsAtLoss, ...(trace && { trace: new HeldTrace(trace) }) }),
        ...(lateTrace && { trace: null }),
        ...(triesSituation && { findsPoints: true }),
        ...(recordsAll && { callSites: true, brokerChecks: true }),
        ...(recordsAll && isAllReal && !trace && advice?.traceIn && { keepsTrace: true }),
        // A real-time run cannot be replayed, so it must record the trace and source lines itself.
        ...(!can.replays && (trace || isOfSweep) && { keepsTrace: true }),
        ...(!can.replays && locates && { callSites: true }),
      },
    },
    generated,
    isOnlyRun,
    confirmed,
    triesSituation,
    recordsAll,
    lateTrace,
  };
}

/**
 * Whether a lost record fails the trial whatever later faults would show. False if the scenario has
 * `breaks`, tolerates a loss, or states `catchUpWithinMs`, which counts from the end of chaos.
 */
function mayEndAtLoss({ breaks, mayBreak, machines, expect }: Scenario): boolean {
  const all = Object.values(machines);
  const allowed = [mayBreak, ...all.map((one) => one.mayBreak ?? [])].flat();
  return (
    breaks === undefined &&
    expect.some(isFlow) &&
    !allowed.includes(flowAtLeastOnce.name) &&
    all.every(({ catchUpWithinMs }) => catchUpWithinMs === undefined)
  );
}

const givenPlanOf = ({ scenario, options }: TrialStart): Plan | undefined =>
  (options.plan ?? planOfScenario(scenario, planSchema) ?? undefined) as Plan | undefined;

/**
 * Whether the plan crashes a service after each of its side effects. That finds the simple bugs, so
 * such a plan is the likeliest to fail and need an explanation.
 */
const findsPlainBugs = (plan: Plan | null): boolean =>
  plan?.faults.some(
    (one) => one.kind === 'at-each-effect' && !one.once && String(one.actions) === 'crash-after',
  ) === true;

/**
 * The most faults that a saved plan can have and still count as a minimized failure, whose variants
 * are worth running.
 */
const mostFaults = 3;

function isSituation(asked: TrialStart): boolean {
  const { scenario, seed, options } = asked;
  const { plan, failedOn, isRegression } = options;
  const isExact = options.isExact || options.trace || (plan && !isRegression && !failedOn);
  if (isExact || scenario.breaks) return false;
  const saved = givenPlanOf(asked);
  if (saved?.seed !== seed || saved.faults.length === 0) return false;
  const isShrunk = saved.faults.length <= mostFaults && ownMachinesOf(scenario).size > 0;
  return isShrunk || failedOn !== undefined;
}

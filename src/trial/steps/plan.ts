/** The first step of a trial. It makes the plan, and decides which later steps apply. */

import { planOfScenario } from '../../harness/scenario/regression.ts';
import { abilitiesOf } from '../../services/commands/abilities.ts';
import { ownMachinesOf } from '../../services/context/machines.ts';
import type { TraceSink } from '../../sim/trace.ts';
import { isCovered } from '../generate/cover.ts';
import { planOfSeed } from '../generate/plan.ts';
import type { TrialStart } from '../run/experiment.ts';
import { checkScenario } from '../scenario/check-plan.ts';
import { configured, type Plan, planSchema } from '../scenario/plan.ts';
import type { Signature } from '../search/shrink/signature.ts';
import { checkFieldsInUse } from './idle-fields.ts';

export interface Needs {
  /** Whether to run variants of a regression's plan, and extra runs that explain a failure. */
  readonly locates?: boolean | undefined;
  /** Whether the trial is part of a sweep, which prints failures and writes their pages. */
  readonly isOfSweep?: boolean | undefined;
  /** The failures with snapshots that need no confirmation with real starts. `any` means all. */
  readonly confirmed?: readonly Signature[] | 'any' | undefined;
}

/** What has been decided before the first run. */
export interface Course {
  readonly start: TrialStart;
  /** The plan generated from the seed. Null if the request or the scenario supplies a plan. */
  readonly generated: Plan | null;
  /** Whether the first run is final, so `confirm` must not repeat it with real starts. */
  readonly isOnlyRun: boolean;
  readonly confirmed: readonly Signature[] | 'any';
  /** Whether the plan is a saved failure, so that variants of it are run if it passes. */
  readonly triesSituation: boolean;
  /** Whether the first run records source lines and checks the brokers, so no replay is needed. */
  readonly recordsAll: boolean;
  /** The requested trace sink, if the trace is written only once the reported run is known. */
  readonly lateTrace: TraceSink | null;
}

/** Throws InvalidInputError. */
export function plan(asked: TrialStart, { locates, isOfSweep, confirmed = [] }: Needs): Course {
  const { scenario, seed, options } = asked;
  const { trace = null, hand, engine } = options;
  checkFieldsInUse(scenario, options);
  const isGenerated = !options.plan && !scenario.plan;
  if (isGenerated) checkScenario(scenario);
  const generated = isGenerated ? planOfSeed(scenario, seed, options) : null;
  const can = abilitiesOf(engine);
  // A saved plan is replayed as it is, and manual faults cannot be repeated.
  const isOnlyRun = Boolean(hand || (trace && !isGenerated));
  const mayBeReplaced = !isOnlyRun && generated && configured(scenario, generated, can).snapshots;
  const lateTrace = mayBeReplaced || !can.replays ? trace : null;
  const triesSituation = locates === true && isSituation(asked);
  const recordsAll =
    isOfSweep === true && can.replays && isCovered(scenario) && findsPlainBugs(generated);
  return {
    start: {
      ...asked,
      options: {
        ...options,
        ...(generated && { plan: generated }),
        ...(lateTrace && { trace: null }),
        ...(triesSituation && { findsPoints: true }),
        ...(recordsAll && { callSites: true, brokerChecks: true }),
        // Without a replay, the only run must record the trace and the source lines.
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
 * Whether the plan crashes after each effect. That finds the simple bugs, so this plan is the
 * likeliest to fail and need a story.
 */
const findsPlainBugs = (plan: Plan | null): boolean =>
  plan?.faults.some(
    (one) => one.kind === 'at-each-effect' && !one.once && String(one.actions) === 'crash-after',
  ) === true;

/** A saved plan with more faults than this is not treated as shrunk to a single situation. */
const mostFaults = 3;

function isSituation({ scenario, seed, options }: TrialStart): boolean {
  const { plan, failedOn, isRegression } = options;
  const isExact = options.isExact || options.trace || (plan && !isRegression && !failedOn);
  if (isExact || scenario.breaks) return false;
  const saved = plan ?? planOfScenario(scenario, planSchema);
  if (saved?.seed !== seed || saved.faults.length === 0) return false;
  const isShrunk = saved.faults.length <= mostFaults && ownMachinesOf(scenario).size > 0;
  return isShrunk || failedOn !== undefined;
}

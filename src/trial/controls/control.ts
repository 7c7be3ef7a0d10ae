/** The control of a trial: the same seed and the same inputs, without its faults. */

import { getOrCreate } from '../../base/collections.ts';
import { oncePer } from '../../services/flow/end.ts';
import type { FinishedTrial, KafkaOptions } from '../run/experiment.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';

export type Run = (
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
) => Promise<FinishedTrial>;

/** It runs none of the scenario's own checks, and adds nothing to a trace or to coverage. */
export function withoutFaults(
  scenario: Scenario,
  { limp: _, points: __, ...plan }: Plan,
  { sourceRoot, memory, commands, isRealTime = false, servers, watch }: KafkaOptions,
  run: Run,
  more: KafkaOptions = {},
  faults: Plan['faults'] = [],
): Promise<FinishedTrial> {
  const judge = { ...scenario.judge, checkers: [], invariants: [] };
  return run({ ...scenario, judge, checks: undefined }, plan.seed, {
    ...(sourceRoot && { sourceRoot }),
    ...(memory && { memory }),
    ...(commands && { commands, isRealTime }),
    ...(servers && { servers: { ...servers, recorded: undefined, compares: false } }),
    watch,
    plan: { ...plan, faults },
    brokerChecks: false,
    ...more,
  });
}

const controls = oncePer((_: FinishedTrial['trial']) => new Map<string, Promise<FinishedTrial>>());

/**
 * `scenario` is the one that `done` was given. A trial that met no fault is its own control.
 * `only` has the places in the plan of the faults to leave out. The default is all.
 */
export function controlOf(
  scenario: Scenario,
  done: FinishedTrial,
  run: Run,
  only?: readonly number[],
): Promise<FinishedTrial> {
  const {
    plan,
    services,
    times,
    scenario: { phases },
  } = done.experiment;
  if (!done.measured.faults.some(({ tookEffect }) => tookEffect) && times.chaosUs >= 0)
    return Promise.resolve(done);
  const load = scenario.load.map((one, index) => ({
    ...one,
    count: Math.max(1, services!.load.sent(index)),
  }));
  // The time between two inputs is random, so their sum needs a margin.
  const lengthsMs = load.map(({ count, perSecond, preload }) =>
    preload ? 0 : Math.ceil((1000 * (count + 2 * Math.sqrt(count))) / perSecond),
  );
  const chaosMs = Math.max(phases.chaosMs, ...lengthsMs);
  const same = { ...plan, seed: done.trial.seed, phases: { ...phases, chaosMs } };
  const kept = done.measured.faults.flatMap(({ id, tookEffect }) =>
    tookEffect && only?.includes(id) === false ? id : [],
  );
  const faults = plan.faults.filter((_, id) => kept.includes(id));
  return getOrCreate(controls(done.trial), kept.join(), () =>
    withoutFaults({ ...scenario, load }, same, done.trial.options as KafkaOptions, run, {}, faults),
  );
}

/** The control of a trial: the same seed and the same inputs, without its faults. */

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
): Promise<FinishedTrial> {
  const judge = { ...scenario.judge, checkers: [], invariants: [] };
  return run({ ...scenario, judge, checks: undefined }, plan.seed, {
    ...(sourceRoot && { sourceRoot }),
    ...(memory && { memory }),
    ...(commands && { commands, isRealTime }),
    ...(servers && { servers: { ...servers, recorded: undefined, compares: false } }),
    watch,
    plan: { ...plan, faults: [] },
    brokerChecks: false,
    ...more,
  });
}

/** `scenario` is the one that `done` was given. A trial that met no fault is its own control. */
export function controlOf(
  scenario: Scenario,
  done: FinishedTrial,
  run: Run,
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
  return withoutFaults({ ...scenario, load }, same, done.trial.options as KafkaOptions, run);
}

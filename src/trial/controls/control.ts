/** The control of a trial: the same seed and the same inputs, without its faults. */

import { getOrCreate } from '../../base/collections.ts';
import { oncePer } from '../../services/flow/end.ts';
import type { FinishedTrial, KafkaOptions } from '../run/experiment.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { rerun, type TrialStart } from './rerun.ts';

/** These record one run, steer it, or inject a bug into it. */
const notInherited: readonly (keyof KafkaOptions)[] = [
  'trace',
  'coverage',
  'recordDigests',
  'keptDigests',
  'callSites',
  'findsPoints',
  'replayWith',
  'until',
  'shortWait',
  'future',
  'hand',
  'rules',
  'clientRules',
];

/** The options that differ in a run of `plan` with only these faults. */
export function controlOptions(
  { options: { servers } }: TrialStart,
  { limp: _, points: __, ...plan }: Plan,
  faults: Plan['faults'] = [],
): KafkaOptions {
  return {
    ...Object.fromEntries(notInherited.map((name) => [name, undefined])),
    ...(servers && { servers: { ...servers, recorded: undefined, compares: false } }),
    plan: { ...plan, faults },
    brokerChecks: false,
  };
}

export const withoutOwnChecks = ({ judge }: Scenario): Pick<Scenario, 'judge' | 'checks'> => ({
  judge: { ...judge, checkers: [], invariants: [] },
  checks: undefined,
});

type Control = Promise<FinishedTrial | Error>;

const controls = oncePer((_: FinishedTrial['trial']) => new Map<string, Control>());

/**
 * `scenario` is the one that `done` was given. A trial that met no fault is its own control.
 * `only` has the places in the plan of the faults to leave out. The default is all.
 */
export function controlOf(
  scenario: Scenario,
  done: FinishedTrial,
  run: TrialStart['run'],
  only?: readonly number[],
): Control {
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
  const trial = { scenario, seed: same.seed, options: done.trial.options as KafkaOptions, run };
  return getOrCreate(controls(done.trial), kept.join(), () =>
    rerun(trial, {
      scenario: { ...withoutOwnChecks(scenario), load },
      options: controlOptions(trial, same, faults),
    }),
  );
}

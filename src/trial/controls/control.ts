/** The controls of a trial: the same seed and inputs, without some or all of its faults. */

import { getOrCreate } from '../../base/collections.ts';
import { SimRandom } from '../../sim/random.ts';
import { isCovered, leastCalmMs, smallOf } from '../generate/cover.ts';
import { generatePlan } from '../generate/plan.ts';
import { rerun, type TrialStart } from '../once/rerun.ts';
import type { FinishedTrial, KafkaOptions } from '../run/experiment.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';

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

/** The options that differ in a run of `plan` without its faults. */
export const controlOptions = (
  trial: TrialStart,
  { limp: _, points: __, ...plan }: Plan,
): KafkaOptions => ({
  ...unwatched(trial),
  purpose: 'a control without faults',
  plan: { ...plan, faults: [] },
});

const unwatched = ({ options: { servers } }: TrialStart): KafkaOptions => ({
  ...Object.fromEntries(notInherited.map((name) => [name, undefined])),
  ...(servers && { servers: { ...servers, recorded: undefined, compares: false } }),
  brokerChecks: false,
});

export const withoutOwnChecks = ({ checks }: Scenario): Pick<Scenario, 'checks'> => ({
  checks: { ...checks, checkers: [], invariants: [] },
});

const functionIds = new WeakMap<object, number>();
let functions = 0;

/** A worker loads a scenario again for each trial, so its key is its content. */
export const keyOf = (scenario: Scenario): string =>
  JSON.stringify(scenario, (_, value: unknown) => {
    if (typeof value !== 'function') return typeof value === 'bigint' ? String(value) : value;
    return functionIds.get(value) ?? functionIds.set(value, ++functions).get(value);
  });

/** The seed of a control whose result all seeds share. */
export const sharedSeed = 'control';

/** The plan of such a control. */
export function sharedPlan({ scenario, options }: TrialStart, chaosMs: number): Plan {
  const random = new SimRandom(`${scenario.name}/${sharedSeed}`, 'plan/');
  const sized = isCovered(scenario) ? smallOf(scenario) : scenario;
  const generated = generatePlan(
    sized,
    sharedSeed,
    random,
    options.isRealTime,
    options.apache?.version,
  );
  return { ...generated, phases: { ...scenario.phases, chaosMs, calmMs: leastCalmMs(scenario) } };
}

/** The key of its result. `settings` are the other values on which that result depends. */
export const sharedKey = ({ scenario, options }: TrialStart, settings: unknown): string =>
  JSON.stringify([settings, options.apache?.version, options.isRealTime]) + keyOf(scenario);

type Control = Promise<FinishedTrial | Error>;

const controls = new WeakMap<FinishedTrial['trial'], Control>();

/** `scenario` is the one that `done` was given. A trial that met no fault is its own control. */
export function controlOf(
  scenario: Scenario,
  done: FinishedTrial,
  run: TrialStart['run'],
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
  const trial = { scenario, seed: same.seed, options: done.trial.options as KafkaOptions, run };
  const control =
    controls.get(done.trial) ??
    rerun(trial, {
      scenario: { ...withoutOwnChecks(scenario), load },
      options: controlOptions(trial, same),
    });
  controls.set(done.trial, control);
  return control;
}

const prefixes = new WeakMap<FinishedTrial['trial'], Map<string, Control>>();
/** The violations of one trial often need the same controls, but each holds a whole history. */
const mostPrefixes = 2;

/** The trial again, with the same events until `times` makes it differ. */
export function prefixOf(
  scenario: Scenario,
  done: FinishedTrial,
  run: TrialStart['run'],
  times: Pick<KafkaOptions, 'noFaultFromUs' | 'syncsFromUs'>,
): Control {
  const { seed, plan, options } = done.trial;
  const trial = { scenario, seed, options: options as KafkaOptions, run };
  const kept = getOrCreate(prefixes, done.trial, () => new Map<string, Control>());
  const control = getOrCreate(kept, JSON.stringify(times), () =>
    rerun(trial, {
      scenario: withoutOwnChecks(scenario),
      options: { ...unwatched(trial), ...times, purpose: 'a control', plan },
    }),
  );
  if (kept.size > mostPrefixes) kept.delete([...kept.keys()][0]!);
  return control;
}

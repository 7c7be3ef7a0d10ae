/** The controls of a trial: the same seed and inputs, without some or all of its faults. */

import { getOrCreate } from '../../base/collections.ts';
import { rerun } from '../once/rerun.ts';
import type { FinishedTrial, KafkaOptions, TrialStart } from '../run/experiment.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** A control does not inherit the options that record a run, steer it, or inject a bug into it. */
const notInherited: readonly (keyof KafkaOptions)[] = [
  'trace',
  'coverage',
  'recordDigests',
  'keptDigests',
  'callSites',
  'findsPoints',
  'keepsTrace',
  'until',
  'shortWait',
  'endsAtLoss',
  'asksAbout',
  'future',
  'hand',
  'rules',
  'clientRules',
];

/** The options that differ in a run of `plan` without its faults. */
export const controlOptions = (
  start: TrialStart,
  { limp: _, points: __, lossSeenAtMs: ___, ...plan }: Plan,
): KafkaOptions => ({
  ...unwatched(start),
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

type Control = Promise<FinishedTrial | Error>;

const controls = new WeakMap<FinishedTrial['trial'], Control>();

const metNoFault = ({ measured, experiment }: FinishedTrial): boolean =>
  !measured.faults.some(({ tookEffect }) => tookEffect) && experiment.times.chaosUs >= 0;

/** Whether `controlOf` needs no further run. */
export const hasControl = (done: FinishedTrial): boolean =>
  metNoFault(done) || controls.has(done.trial);

/** The same inputs without any fault. A trial that met no fault is its own control. */
export function controlOf(done: FinishedTrial): Control {
  const { start } = done;
  const {
    plan,
    services,
    scenario: { phases },
  } = done.experiment;
  if (metNoFault(done)) return Promise.resolve(done);
  const load = start.scenario.load.map((one, index) => ({
    ...one,
    count: Math.max(1, services!.load.sent(index)),
  }));
  // The time between two inputs is random, so their sum needs a margin.
  const lengthsMs = load.map(({ count, perSecond, preload }) =>
    preload ? 0 : Math.ceil((1000 * (count + 2 * Math.sqrt(count))) / perSecond),
  );
  const chaosMs = Math.max(phases.chaosMs, ...lengthsMs);
  const same = { ...plan, seed: start.seed, phases: { ...phases, chaosMs } };
  const control =
    controls.get(done.trial) ??
    rerun(start, {
      scenario: { ...withoutOwnChecks(start.scenario), load },
      options: controlOptions(start, same),
    });
  controls.set(done.trial, control);
  return control;
}

const prefixes = new WeakMap<FinishedTrial['trial'], Map<string, Control>>();
/** The violations of one trial often need the same controls, but each holds a whole history. */
const mostPrefixes = 2;

/** The trial again, with the same events until `times` makes it differ. */
export function prefixOf(
  { start, trial }: FinishedTrial,
  times: Pick<KafkaOptions, 'noFaultFromUs' | 'syncsFromUs' | 'asksAbout'>,
): Control {
  const kept = getOrCreate(prefixes, trial, () => new Map<string, Control>());
  const control = getOrCreate(kept, JSON.stringify(times), () =>
    rerun(start, {
      scenario: withoutOwnChecks(start.scenario),
      options: { ...unwatched(start), ...times, purpose: 'a control', plan: trial.plan },
    }),
  );
  if (kept.size > mostPrefixes) kept.delete([...kept.keys()][0]!);
  return control;
}

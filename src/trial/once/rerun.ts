/** The one way to run a trial again: as its baseline, as a control, or for its source lines. */

import type { FinishedTrial, KafkaOptions } from '../run/experiment.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** All that a trial was started with. */
export interface TrialStart {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly options: KafkaOptions;
  run(scenario: Scenario, seed: string, options: KafkaOptions): Promise<FinishedTrial>;
}

/** A field that is set to undefined is removed. */
type Fields<T> = { readonly [Name in keyof T]?: T[Name] | undefined };

export interface Change {
  readonly scenario?: Fields<Scenario>;
  readonly seed?: string;
  readonly options?: Fields<KafkaOptions>;
}

const changed = <T extends object>(given: T, fields: Fields<T>): T =>
  Object.fromEntries(
    Object.entries({ ...given, ...fields }).filter(([, value]) => value !== undefined),
  ) as T;

/** It inherits all that `change` does not name. It returns an error, so no verdict is lost to one. */
export async function rerun(trial: TrialStart, change: Change): Promise<FinishedTrial | Error> {
  const { scenario, seed = trial.seed, options = {} } = change;
  try {
    const given = scenario ? changed(trial.scenario, scenario) : trial.scenario;
    return await trial.run(given, seed, changed(trial.options, options));
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

/** Helpers to run a trial again with changes, such as without faults or as a replay. */

import type { FinishedTrial, KafkaOptions, TrialStart } from '../run/experiment.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { runOnce } from './once.ts';

/** Overrides for some fields of `T`. Setting a field to undefined removes it. */
type Fields<T> = { readonly [Name in keyof T]?: T[Name] | undefined };

export interface Change {
  readonly scenario?: Fields<Scenario>;
  readonly seed?: string;
  readonly options?: Fields<KafkaOptions>;
}

const withFields = <T extends object>(given: T, fields: Fields<T>): T =>
  Object.fromEntries(
    Object.entries({ ...given, ...fields }).filter(([, value]) => value !== undefined),
  ) as T;

/** Returns a copy of `start` with the fields of `change` applied. */
export const changed = (start: TrialStart, { scenario, seed, options }: Change): TrialStart => ({
  ...start,
  scenario: scenario ? withFields(start.scenario, scenario) : start.scenario,
  seed: seed ?? start.seed,
  options: withFields(start.options, options ?? {}),
});

export const asError = (error: unknown): Error =>
  error instanceof Error ? error : new Error(String(error));

/**
 * Runs the trial again with `change` applied. An error is returned instead of thrown, so that a
 * failed extra run cannot lose the first run's verdict.
 */
export const rerun = (start: TrialStart, change: Change): Promise<FinishedTrial | Error> =>
  runOnce(changed(start, change)).catch(asError);

/**
 * Caches the result of a fault-free comparison run (a control) for all seeds of a scenario. The run
 * has a seed of its own, so no verdict depends on which seed a worker ran first.
 */

import { projectCache } from '../../base/project-cache.ts';
import { isCovered, leastCalmMs, smallOf } from '../generate/cover.ts';
import { planOfSeed } from '../generate/plan.ts';
import { type Change, rerun } from '../once/rerun.ts';
import type { FinishedTrial, TrialStart } from '../run/experiment.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { controlOptions, withoutOwnChecks } from './control.ts';

export interface SharedControl<T> extends Omit<Change, 'seed'> {
  /** Extra data for the cache key, which already has the scenario, Kafka release and engine. */
  readonly dependsOn?: unknown;
  /** The plan for the comparison run, which uses the plan's seed but injects none of its faults. */
  readonly plan: Plan;
  /** Extracts the value to cache from the finished run. A returned Error is not cached. */
  read(control: FinishedTrial): T | Error | Promise<T>;
}

export class SharedControls<T> {
  readonly #results = projectCache<T>();
  readonly #mostKept: number;

  constructor(mostKept: number) {
    this.#mostKept = mostKept;
  }

  /** Returns the result of a fault-free comparison run, from this worker's cache if possible. */
  async resultOf(start: TrialStart, control: SharedControl<T>): Promise<T | Error> {
    const { apache, engine } = start.options;
    const key = keyOf([control.dependsOn, apache?.version, engine?.can, start.scenario]);
    if (this.#results.has(key)) return this.#results.get(key)!;
    const done = await rerun(start, {
      scenario: { ...withoutOwnChecks(start.scenario), ...control.scenario },
      seed: control.plan.seed,
      options: { ...controlOptions(start, control.plan), ...control.options },
    });
    const result = done instanceof Error ? done : await control.read(done);
    if (result instanceof Error) return result;
    if (this.#results.size === this.#mostKept) this.#results.clear();
    this.#results.set(key, result);
    return result;
  }
}

const functionIds = new WeakMap<object, number>();
let functions = 0;

/**
 * Serializes a value as a cache key, with functions compared by identity. A worker reloads the
 * scenario for each trial, so the scenario object itself cannot be the key.
 */
const keyOf = (content: unknown): string =>
  JSON.stringify(content, (_, value: unknown) => {
    if (typeof value !== 'function') return typeof value === 'bigint' ? String(value) : value;
    return functionIds.get(value) ?? functionIds.set(value, ++functions).get(value);
  });

/** Returns the plan of a fault-free run that all seeds share, with a chaos phase of `chaosMs`. */
export function sharedPlan({ scenario, options }: TrialStart, chaosMs: number): Plan {
  const plan = planOfSeed(isCovered(scenario) ? smallOf(scenario) : scenario, 'control', options);
  return { ...plan, phases: { ...scenario.phases, chaosMs, calmMs: leastCalmMs(scenario) } };
}

/**
 * Returns the plan with JVM snapshots on, as in most seeds, unless the scenario turns them off. A
 * run that all seeds share must not depend on one seed's choice.
 */
export const withUsualStarts = (plan: Plan, { snapshots = true }: Scenario): Plan =>
  plan.snapshots === undefined ? plan : { ...plan, snapshots };

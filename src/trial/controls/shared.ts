/**
 * A run without faults whose result all seeds share. It has a seed of its own, so no verdict
 * depends on which seed a worker ran first.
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
  /** The cache key, in addition to the scenario, the Kafka release and the engine. */
  readonly dependsOn?: unknown;
  /** The control runs this plan with the plan's seed, and without its faults. */
  readonly plan: Plan;
  /** Extracts the result from the finished control. An error is returned, and not cached. */
  read(control: FinishedTrial): T | Error | Promise<T>;
}

export class SharedControls<T> {
  readonly #results = projectCache<T>();
  readonly #mostKept: number;

  constructor(mostKept: number) {
    this.#mostKept = mostKept;
  }

  /** Runs the control, unless this worker has already cached its result. */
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

/** A worker loads a scenario again for each trial, so the key is the scenario's content. */
const keyOf = (content: unknown): string =>
  JSON.stringify(content, (_, value: unknown) => {
    if (typeof value !== 'function') return typeof value === 'bigint' ? String(value) : value;
    return functionIds.get(value) ?? functionIds.set(value, ++functions).get(value);
  });

/** A plan for a shared control whose chaos phase lasts `chaosMs`. */
export function sharedPlan({ scenario, options }: TrialStart, chaosMs: number): Plan {
  const plan = planOfSeed(isCovered(scenario) ? smallOf(scenario) : scenario, 'control', options);
  return { ...plan, phases: { ...scenario.phases, chaosMs, calmMs: leastCalmMs(scenario) } };
}

/** Makes a shared control ignore the seed's choice, and use JVM snapshots as most seeds do. */
export const withUsualStarts = (plan: Plan, { snapshots = true }: Scenario): Plan =>
  plan.snapshots === undefined ? plan : { ...plan, snapshots };

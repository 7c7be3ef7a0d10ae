/** Runs the trials of an audit. Equal jobs run once. */

import { getOrCreate } from '../base/collections.ts';
import type { TrialResponse, TrialRunner } from '../sweep/trial/request.ts';
import type { Plan } from '../trial/scenario/plan.ts';
import type { ScenarioInput } from '../trial/scenario/scenario.ts';

/** The scenario has only a name and what to check. The plan has the configuration. */
export interface AuditJob {
  readonly scenario: ScenarioInput;
  readonly plan: Plan;
}

export class Runner {
  readonly #trials: TrialRunner;
  readonly #onTrial: (count: number) => void;
  readonly #results = new Map<string, Promise<TrialResponse>>();
  #finished = 0;

  constructor(trials: TrialRunner, onTrial: (count: number) => void = () => {}) {
    this.#trials = trials;
    this.#onTrial = onTrial;
  }

  get finished(): number {
    return this.#finished;
  }

  run({ scenario, plan }: AuditJob): Promise<TrialResponse> {
    return getOrCreate(this.#results, JSON.stringify([scenario, plan]), async () => {
      const { seed } = plan;
      const trial = await this.#trials.run({ scenario, seed, plan });
      this.#onTrial(++this.#finished);
      return trial;
    });
  }
}

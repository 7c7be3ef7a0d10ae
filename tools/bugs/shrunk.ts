/** Shrinks a failure of the catalogue, and saves its smallest plan beside the page. */
import { join } from 'node:path';
import type { BasePlan } from '../../src/harness/scenario/plan.ts';
import { writeAside } from '../../src/sweep/files/write-aside.ts';
import { reproduceCommand } from '../../src/sweep/results/reproduce.ts';
import { shrinkFailure } from '../../src/sweep/shrink/shrink-failure.ts';
import type { TrialRunner } from '../../src/sweep/trial/request.ts';
import type { DescribedScenario } from '../../src/sweep/workers/described.ts';
import type { Plan } from '../../src/trial/scenario/plan.ts';
import type { ShrunkFailure } from './findings.ts';

/** A trial that failed. */
export interface Broken {
  readonly id: string;
  readonly scenario: DescribedScenario;
  readonly seed: string;
  /** Null for the seed's own. */
  readonly plan: BasePlan | null;
  /** The injected bug, if any. */
  readonly bug: string | null;
}

/** Faults come first, and are few by then; `ordeal shrink` goes on from there. */
export const mostRuns = 120;
/** Every trial of a scenario that breaks by design may do so, and most do. */
const mostSeeds = 20;

export class Shrinker {
  readonly #workers: TrialRunner;
  /** Where smallest plans go. */
  readonly #folder: string;
  readonly #interrupted: AbortSignal;

  constructor(workers: TrialRunner, folder: string, interrupted: AbortSignal) {
    this.#workers = workers;
    this.#folder = folder;
    this.#interrupted = interrupted;
  }

  /** Null where nothing breaks. Throws why it cannot be shrunk. */
  async shrink({ id, scenario, seed, plan, bug }: Broken): Promise<ShrunkFailure | null> {
    const subject = { scenario: scenario.file, seed, plan, bug };
    const limits = { runs: mostRuns, wallMs: Infinity, interrupted: this.#interrupted };
    const shrunk = await shrinkFailure(this.#workers, subject, limits);
    if (shrunk === null) return null;
    const name = `${id}.json`;
    const text = `${JSON.stringify(shrunk.plan)}\n`;
    const problem = writeAside(this.#folder, { [name]: text });
    if (problem !== null) throw new Error(`could not save its plan: ${problem}`);
    const { before, runs, wallMs, signature } = shrunk;
    const { faults, workload } = shrunk.plan as Plan;
    return {
      id,
      property: signature.property,
      faults: { before: before.plan.faults.length, after: faults.length },
      records: { before: before.records, after: workload.script?.length ?? null },
      runs,
      wallMs,
      again: reproduceCommand(scenario.asked, seed, join(this.#folder, name), null, bug),
    };
  }

  /** The first seed by which a scenario breaks what it says it does. */
  async shrinkByDesign(scenario: DescribedScenario): Promise<ShrunkFailure | null> {
    for (let seed = 1; seed <= mostSeeds; seed++) {
      const broken = { id: scenario.name, scenario, seed: String(seed), plan: null, bug: null };
      const shrunk = await this.shrink(broken);
      if (shrunk !== null) return shrunk;
    }
    return null;
  }
}

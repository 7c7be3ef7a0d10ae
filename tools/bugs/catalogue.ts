/** Searches for the historical bugs, shrinks their failures and writes the page. It can resume. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BasePlan } from '../../src/harness/scenario/plan.ts';
import type { HistoricalBug } from '../../src/kafka-suite/bugs/historical-bug.ts';
import { historicalBugs } from '../../src/kafka-suite/bugs/registry.ts';
import { counted } from '../../src/report/format.ts';
import { about } from '../../src/sweep/about.ts';
import { writeAside } from '../../src/sweep/files/write-aside.ts';
import { readCorpus, stockCorpus } from '../../src/sweep/hunt/corpus.ts';
import { usualSearch } from '../../src/sweep/hunt/search.ts';
import { reproduceCommand } from '../../src/sweep/results/reproduce.ts';
import { stockScenarioNames } from '../../src/sweep/scenarios.ts';
import { share } from '../../src/sweep/trial/sweep.ts';
import { describe } from '../../src/sweep/workers/describe.ts';
import type { DescribedScenario } from '../../src/sweep/workers/described.ts';
import type { Workers } from '../../src/sweep/workers/workers.ts';
import { parsePlan } from '../../src/trial/scenario/plan.ts';
import { type BlindSearch, type Finder, searchFor } from './blind-search.ts';
import { type Findings, keepFindings, type ShrunkFailure, unsearched } from './findings.ts';
import { cataloguePage, type MutationScore, missed } from './page.ts';
import { Shrinker } from './shrunk.ts';

/** Where the results go. */
export interface Place {
  /** For findings and plans. */
  readonly folder: string;
  /** Without a page, the findings are not saved. */
  readonly page: string | null;
  readonly mutation: MutationScore | null;
  /** The maximum number of trials for each bug and search method. */
  readonly trials: number;
}

type SearchSettings = Omit<BlindSearch, 'scenarios' | 'corpus'>;

export class Catalogue {
  readonly #search: SearchSettings;
  readonly #findings: Findings;
  readonly #place: Place;

  constructor(workers: Workers, findings: Findings, place: Place, interrupted: AbortSignal) {
    this.#search = { workers, seed: findings.seed, trials: place.trials, interrupted };
    this.#findings = findings;
    this.#place = place;
  }

  async searchFor(chosen: readonly HistoricalBug[]): Promise<void> {
    const scenariosOf = ({ scenarios = usualSearch }: HistoricalBug): readonly string[] =>
      scenarios;
    for (const names of new Set(chosen.map(scenariosOf)))
      await this.#searchIn(
        names,
        chosen.filter((one) => scenariosOf(one) === names),
      );
  }

  async #searchIn(names: readonly string[], chosen: readonly HistoricalBug[]): Promise<void> {
    const { searched } = this.#findings;
    const scenarios: DescribedScenario[] = [];
    for (const name of names) scenarios.push(await describe(this.#search.workers, name));
    const search = { ...this.#search, scenarios, corpus: readCorpus(stockCorpus, names) };
    const ids: string[] = [];
    for (const { id, unseen } of chosen) {
      if (unseen === undefined) ids.push(id);
      else say(`${id}: no trial can detect it, because ${unseen.why}; see ${unseen.test}`);
    }
    for (const id of ids) searched[id] ??= { generated: unsearched, hunted: unsearched };
    for (const way of ['generated', 'hunted'] as const) {
      const known = new Map(ids.map((id) => [id, searched[id]![way]]));
      await searchFor(known, way === 'hunted', search, this.#finder(way));
      this.#search.interrupted.throwIfAborted();
      for (const id of ids) {
        const progress = searched[id]![way];
        if (progress.trial === null) say(`${id}: ${way} ${missed(progress)}`);
      }
    }
  }

  #finder(way: 'generated' | 'hunted'): Finder {
    const { searched } = this.#findings;
    return {
      onProgress: (byBug) => {
        for (const [id, progress] of byBug) searched[id]![way] = progress;
        this.#save();
      },
      onFound: (id, { trial, property, varied }, plan) => {
        // The seed does not generate a plan that a hunt has mutated.
        if (varied && searched[id]!.generated.trial === null) this.#keepPlan(id, plan);
        say(
          `${id}: ${way === 'generated' ? 'random seeds' : 'guided search'}, trial ${trial} ` +
            `(${property ?? ''})`,
        );
      },
      onAlarm: ({ candidate: { number, scenario, seed }, plan }) => {
        const file = this.#keepPlan(`alarm-${way}-${number}`, plan);
        const again = reproduceCommand(scenario, seed, file, null, null);
        process.stderr.write(`a trial fails without any injected bug: ${again}\n`);
      },
    };
  }

  /** Returns its path. */
  #keepPlan(name: string, plan: BasePlan): string {
    const { folder } = this.#place;
    const problem = writeAside(folder, { [`${name}.json`]: `${JSON.stringify(plan)}\n` });
    if (problem !== null) throw new Error(`could not save the plan: ${problem}`);
    return join(folder, `${name}.json`);
  }

  /** Each failure gets one worker, because several would try many needless plans. */
  shrink(chosen: readonly HistoricalBug[]): Promise<void> {
    return share(
      this.#search.workers,
      chosen,
      () => false,
      (bug) => this.#shrink(bug),
    );
  }

  #shrinker(): Shrinker {
    const { workers, interrupted } = this.#search;
    return new Shrinker({ count: 1, run: workers.run }, this.#place.folder, interrupted);
  }

  async #shrink({ id }: HistoricalBug): Promise<void> {
    const { searched: byBug, shrunk } = this.#findings;
    const progress = Object.values(byBug[id] ?? {}).find(({ trial }) => trial !== null);
    if (progress === undefined || id in shrunk) return;
    const scenario = await this.#search.workers.request('describe', progress.scenario!);
    const file = join(this.#place.folder, `${id}.json`);
    const plan = progress.varied ? parsePlan(readFileSync(file, 'utf8'), file) : null;
    const broken = { id, scenario, seed: progress.seed!, plan, bug: id };
    await this.#keep(id, this.#shrinker().shrink(broken));
  }

  /** Shrinks the built-in scenarios that have `breaks`. */
  async shrinkByDesign(): Promise<void> {
    const { workers } = this.#search;
    const names = stockScenarioNames().filter((name) => !(name in this.#findings.shrunk));
    await share(
      workers,
      names,
      () => false,
      async (name) => {
        const scenario = await workers.request('describe', name);
        if (scenario.breaks !== null)
          await this.#keep(name, this.#shrinker().shrinkByDesign(scenario));
      },
    );
  }

  /** An error is printed, and the other shrinks continue. */
  async #keep(id: string, shrinking: Promise<ShrunkFailure | null>): Promise<void> {
    try {
      const shrunk = await shrinking;
      if (shrunk === null) return;
      this.#findings.shrunk[id] = shrunk;
      const { property, faults, runs, again } = shrunk;
      const left = `${property} with ${faults.after} of ${counted(faults.before, 'fault')}`;
      say(`${id}: ${left}, after ${counted(runs, 'run')}\n  ${again}`);
    } catch (error) {
      if (this.#search.interrupted.aborted) throw error;
      process.stderr.write(`could not shrink ${id}: ${(error as Error).message}\n`);
    }
    this.#save();
  }

  /** Saves the findings and the page, in the order of the registry. */
  #save(): void {
    const { folder, page, mutation, trials } = this.#place;
    if (page === null) return;
    const { seed, searched: byBug, shrunk } = this.#findings;
    keepFindings(folder, this.#findings);
    const shown = historicalBugs.flatMap((bug) => {
      const known = byBug[bug.id];
      return known === undefined ? [] : [{ bug, ...known }];
    });
    const ids = [...historicalBugs.map(({ id }) => id), ...stockScenarioNames()];
    const left = ids.flatMap((id) => shrunk[id] ?? []);
    const facts = { folder, release: about().version, trials, seed, mutation, shrunk: left };
    writeFileSync(page, cataloguePage(shown, facts));
  }
}

const say = (line: string): void => void process.stdout.write(`${line}\n`);

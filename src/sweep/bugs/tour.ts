/**
 * A way through the museum: each exhibit searched for blind, what is found shrunk, and all of it
 * told. What is known from before is not done again.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Exhibit } from '../../kafka-suite/bugs/exhibit.ts';
import { exhibits } from '../../kafka-suite/bugs/registry.ts';
import { parsePlan } from '../../kafka-suite/config/plan.ts';
import { counted } from '../../report/format.ts';
import { propertyLabel } from '../../report/text/words.ts';
import { writeAside } from '../files/write-aside.ts';
import { readCorpus, stockCorpus } from '../hunt/corpus.ts';
import { usualSearch } from '../hunt/search.ts';
import { reproduceCommand } from '../results/reproduce.ts';
import { stockScenarioNames } from '../scenarios.ts';
import { describe } from '../workers/describe.ts';
import type { DescribedScenario } from '../workers/described.ts';
import type { Workers } from '../workers/workers.ts';
import { share } from '../workers/workers.ts';
import { type BlindSearch, type Finder, searchFor } from './blind-search.ts';
import { type Findings, keepFindings, type ShrunkFailure, unsearched } from './findings.ts';
import { type MutationScore, missed, museumPage } from './page.ts';
import { Shrinker } from './shrunk.ts';

/** Where it is told. */
export interface Place {
  /** For findings and plans. */
  readonly folder: string;
  /** Null: there is none, and findings are not kept. */
  readonly page: string | null;
  readonly mutation: MutationScore | null;
  /** At most so many for each exhibit and each way. */
  readonly trials: number;
}

type SearchSettings = Omit<BlindSearch, 'scenarios' | 'corpus'>;

export class Tour {
  readonly #search: SearchSettings;
  readonly #findings: Findings;
  readonly #place: Place;

  constructor(workers: Workers, findings: Findings, place: Place, interrupted: AbortSignal) {
    this.#search = { workers, seed: findings.seed, trials: place.trials, interrupted };
    this.#findings = findings;
    this.#place = place;
  }

  async searchFor(chosen: readonly Exhibit[]): Promise<void> {
    const scenariosOf = ({ scenarios = usualSearch }: Exhibit): readonly string[] => scenarios;
    for (const names of new Set(chosen.map(scenariosOf)))
      await this.#searchIn(
        names,
        chosen.filter((one) => scenariosOf(one) === names),
      );
  }

  async #searchIn(names: readonly string[], chosen: readonly Exhibit[]): Promise<void> {
    const { searched } = this.#findings;
    const scenarios: DescribedScenario[] = [];
    for (const name of names) scenarios.push(await describe(this.#search.workers, name));
    const search = { ...this.#search, scenarios, corpus: readCorpus(stockCorpus, names) };
    const ids: string[] = [];
    for (const { id, unseen } of chosen) {
      if (unseen === undefined) ids.push(id);
      else say(`${id}: no trial can detect it, because ${unseen.why}; see ${unseen.test}`);
    }
    for (const id of ids) searched[id] ??= { drawn: unsearched, hunted: unsearched };
    for (const way of ['drawn', 'hunted'] as const) {
      const known = new Map(ids.map((id) => [id, searched[id]![way]]));
      await searchFor(known, way === 'hunted', search, this.#finder(way));
      this.#search.interrupted.throwIfAborted();
      for (const id of ids) {
        const fate = searched[id]![way];
        if (fate.trial === null) say(`${id}: ${way} ${missed(fate)}`);
      }
    }
  }

  #finder(way: 'drawn' | 'hunted'): Finder {
    const { searched } = this.#findings;
    return {
      onFates: (fates) => {
        for (const [id, fate] of fates) searched[id]![way] = fate;
        this.#tell();
      },
      onFound: (id, { trial, property, varied }, plan) => {
        // A plan that a hunt made cannot be had from its seed.
        if (varied && searched[id]!.drawn.trial === null) this.#keepPlan(id, plan);
        say(
          `${id}: ${way === 'drawn' ? 'random seeds' : 'guided search'}, trial ${trial} ` +
            `(${propertyLabel(property ?? '')})`,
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

  /** What was found of them, each by one worker: several at one failure try much in vain. */
  shrink(chosen: readonly Exhibit[]): Promise<void> {
    return share(this.#search.workers, chosen, (exhibit, worker) => this.#shrink(exhibit, worker));
  }

  #shrinker(worker: number): Shrinker {
    const { workers, interrupted } = this.#search;
    return new Shrinker(workers.only(worker), this.#place.folder, interrupted);
  }

  async #shrink({ id }: Exhibit, worker: number): Promise<void> {
    const { searched: fates, shrunk } = this.#findings;
    const fate = Object.values(fates[id] ?? {}).find(({ trial }) => trial !== null);
    if (fate === undefined || id in shrunk) return;
    const scenario = await this.#search.workers.ask(worker, 'describe', fate.scenario!);
    const file = join(this.#place.folder, `${id}.json`);
    const plan = fate.varied ? parsePlan(readFileSync(file, 'utf8'), file) : null;
    const broken = { id, scenario, seed: fate.seed!, plan, bug: id };
    await this.#keep(id, this.#shrinker(worker).shrink(broken));
  }

  /** Stock scenarios that ask for more than their configuration promises. */
  async shrinkByDesign(): Promise<void> {
    const { workers } = this.#search;
    const names = stockScenarioNames().filter((name) => !(name in this.#findings.shrunk));
    await share(workers, names, async (name, worker) => {
      const scenario = await workers.ask(worker, 'describe', name);
      if (scenario.breaks !== null)
        await this.#keep(name, this.#shrinker(worker).shrinkByDesign(scenario));
    });
  }

  /** One that cannot be shrunk is told, and the others go on. */
  async #keep(id: string, shrinking: Promise<ShrunkFailure | null>): Promise<void> {
    try {
      const shrunk = await shrinking;
      if (shrunk === null) return;
      this.#findings.shrunk[id] = shrunk;
      const { property, faults, runs, again } = shrunk;
      const left = `${propertyLabel(property)} with ${faults.after} of ${counted(faults.before, 'fault')}`;
      say(`${id}: ${left}, after ${counted(runs, 'run')}\n  ${again}`);
    } catch (error) {
      if (this.#search.interrupted.aborted) throw error;
      process.stderr.write(`could not shrink ${id}: ${(error as Error).message}\n`);
    }
    this.#tell();
  }

  /** In the order of the museum, whatever came first. */
  #tell(): void {
    const { folder, page, mutation, trials } = this.#place;
    if (page === null) return;
    const { seed, searched: fates, shrunk } = this.#findings;
    keepFindings(folder, this.#findings);
    const shown = exhibits.flatMap((exhibit) => {
      const known = fates[exhibit.id];
      return known === undefined ? [] : [{ exhibit, ...known }];
    });
    const ids = [...exhibits.map(({ id }) => id), ...stockScenarioNames()];
    const left = ids.flatMap((id) => shrunk[id] ?? []);
    writeFileSync(page, museumPage(shown, { folder, trials, seed, mutation, shrunk: left }));
  }
}

const say = (line: string): void => void process.stdout.write(`${line}\n`);

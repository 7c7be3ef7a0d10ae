/** `ordeal explore`: injects a fault at every effect of a service, and then pairs of faults. */

import { join } from 'node:path';
import { acceptedNote } from '../../report/checked-note.ts';
import { cellsInWords, explorationTable } from '../../report/exploration.ts';
import { explorationPage } from '../../report/html/exploration-page.ts';
import { describeFailure } from '../../report/terminal.ts';
import type { Experiment } from '../../services/explore/experiments.ts';
import { parseBudget } from '../../sweep/budget.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { runExploration } from '../../sweep/explore/explore.ts';
import {
  explorationVersion,
  mergeExplorations,
  readExploration,
  type StoredExploration,
} from '../../sweep/explore/stored.ts';
import { readLimited } from '../../sweep/files/read-limited.ts';
import { writeAside } from '../../sweep/files/write-aside.ts';
import { progressLine } from '../../sweep/progress.ts';
import { openEngine } from '../../sweep/queue/engine.ts';
import { QueueRunner } from '../../sweep/queue/queue-runner.ts';
import { filesOf, planName, runFolder } from '../../sweep/results/output.ts';
import { pageAssets } from '../../sweep/results/pages/assets.ts';
import { reproduceCommand } from '../../sweep/results/reproduce.ts';
import { parseCount, parseShard, seedsOf } from '../../sweep/seeds.ts';
import { Failures } from '../../sweep/triage/failures.ts';
import { readStore, storeFolder } from '../../sweep/triage/store.ts';
import { TimeBudget } from '../../sweep/triage/time-budget.ts';
import type { TrialResponse } from '../../sweep/trial/request.ts';
import { describe } from '../../sweep/workers/describe.ts';
import type { DescribedScenario } from '../../sweep/workers/described.ts';
import { withWorkers, workersOf } from '../../sweep/workers/with-workers.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import { distinct } from './hunt.ts';

export interface ExploreFlags {
  readonly complete?: boolean;
  readonly budget?: string;
  readonly seed?: string;
  readonly workers?: string;
  readonly bail?: string;
  readonly shard?: string;
  readonly queue?: string;
  readonly merge?: readonly string[];
  readonly shrink?: boolean;
  readonly outputDir?: string;
}

/** Returns the exit code. Throws a UsageError. */
export async function explore(name: string, flags: ExploreFlags): Promise<number> {
  const unused = (['budget', 'seed', 'bail', 'shard', 'queue'] as const).find((one) => flags[one]);
  if (flags.merge && unused) throw new UsageError(`--merge runs no trial: remove --${unused}`);
  const shards = flags.merge?.map(readExploration);
  readStore(storeFolder(flags.outputDir ?? 'reports'), () => {});
  const workers = new Workers(shards ? 1 : workersOf(flags.workers));
  return withWorkers([workers], async (interrupted) => {
    const session = new Session(await describe(workers, name), flags);
    if (shards)
      return await session.conclude(
        mergeExplorations(shards, session.scenario.code, flags.complete),
      );
    const code = await session.run(workers, interrupted);
    return interrupted.aborted ? exitCode.interrupted : code;
  });
}

class Session {
  readonly scenario: DescribedScenario;
  readonly #flags: ExploreFlags;
  readonly #failures = new Failures();
  readonly #listed: StoredExploration['failures'][number][] = [];
  readonly #accepted = new Set<string>();
  #hadTrouble = false;

  constructor(scenario: DescribedScenario, flags: ExploreFlags) {
    this.scenario = scenario;
    this.#flags = flags;
  }

  async run(workers: Workers, interrupted: AbortSignal): Promise<number> {
    const { scenario } = this;
    const flags = this.#flags;
    const budget = parseBudget(flags.budget ?? '10m');
    const seed = seedsOf({ seed: [flags.seed ?? '1'] })[0]!;
    const shard = parseShard(flags.shard ?? '1/1');
    const bail = flags.bail === undefined ? Infinity : parseCount(flags.bail, '--bail');
    const engine = flags.queue === undefined ? null : await openEngine(flags.queue, interrupted);
    const queue = engine && new QueueRunner(engine, interrupted, () => scenario.code);
    const runs = Number.isFinite(budget.trials) ? budget.trials : null;
    const progress = progressLine({ runs, wallMs: budget.wallMs });
    const time = new TimeBudget(budget.wallMs);
    let failed = 0;
    const explored = await runExploration({
      ...{ scenario, seed, budget, shard },
      complete: flags.complete,
      runner: queue ?? workers,
      interrupted,
      hasTime: () => time.allowsTrial(false),
      stopped: () =>
        interrupted.aborted ||
        failed >= bail ||
        (failed > 0 && !time.allowsTrial(flags.shrink !== false)),
      onTrial: (number, experiment, result) => {
        if (result.failure !== null) failed++;
        time.addTrial(result.record);
        progress.clear();
        this.#take(number, experiment, result);
        progress.add(result.record, failed);
      },
    })
      .finally(progress.clear)
      .finally(() => queue?.close());
    const problems = [...explored.problems, ...(interrupted.aborted ? ['it was interrupted'] : [])];
    const about = { version: explorationVersion, scenario: scenario.name, code: scenario.code };
    const code = await this.conclude({
      ...about,
      cluster: scenario.cluster,
      seed,
      shard,
      complete: flags.complete ?? true,
      ...explored,
      problems,
      failures: this.#listed,
    });
    const scenarios = new Map([[scenario.name, scenario]]);
    const settling = { workers, scenarios, interrupted, time };
    process.stdout.write(await distinct({ found: this.#failures.all }, settling, flags));
    return code;
  }

  async conclude(result: StoredExploration): Promise<number> {
    const page = explorationPage(result, linesOf, await pageAssets());
    const files = { 'explore.json': `${JSON.stringify(result, null, 2)}\n`, 'index.html': page };
    process.stdout.write(explorationTable(result) + [...this.#accepted].join(''));
    for (const { property, faults, reproduce } of this.#flags.merge ? result.failures : [])
      process.stdout.write(`✗ ${property} after ${faults}\n  reproduce: ${reproduce}\n`);
    process.stdout.write(`report: ${join(this.#save('', files), 'index.html')}\n`);
    if (result.failures.length > 0) return exitCode.violated;
    if (this.#hadTrouble) return exitCode.internal;
    return result.problems.length > 0 ? exitCode.inconclusive : exitCode.ok;
  }

  #take(number: number, { cells }: Experiment, result: TrialResponse): void {
    const { record, failure, internal } = result;
    if (internal !== null) this.#trouble(`trial ${number}: ${internal}`);
    for (const { name, message } of number === 1 ? (record.standIns ?? []) : [])
      process.stdout.write(`stand-in: ${name}: ${message}\n`);
    const accepted = acceptedNote([record]);
    if (accepted !== null) this.#accepted.add(`${accepted}\n`);
    if (failure === null) return;
    const file = this.scenario.asked;
    const folder = this.#save(String(number), filesOf({ file, record, plan: failure.plan }));
    if (!this.#failures.add(result)) return;
    const reproduce = reproduceCommand(
      file,
      record.seed,
      join(folder, planName),
      this.#flags.outputDir ?? null,
    );
    const acted = cells.filter((_, at) =>
      record.faults.some((one) => one.id === at && one.tookEffect),
    );
    const faults = cellsInWords(acted);
    this.#listed.push({ property: failure.signature.property, faults, reproduce });
    process.stdout.write(`\ntrial ${number}: ${faults}${describeFailure(record, reproduce)}`);
  }

  /** Returns the folder. */
  #save(subfolder: string, files: Record<string, string>): string {
    const { outputDir = 'reports', shard } = this.#flags;
    const name = shard === undefined ? 'explore' : `explore-${parseShard(shard).index}`;
    const folder = join(runFolder(outputDir, this.scenario.name, name), subfolder);
    const problem = writeAside(folder, files);
    if (problem !== null) this.#trouble(`could not save the results: ${problem}`);
    return folder;
  }

  #trouble(message: string): void {
    this.#hadTrouble = true;
    process.stderr.write(`ordeal: ${message}\n`);
  }
}

function linesOf(path: string): string[] {
  try {
    return readLimited(path, 16).split(/\r?\n/);
  } catch {
    // A source map may name a file that was not shipped.
    return [];
  }
}

/** Runs an exploration: a fault-free trial, then its rounds until they or the budget end. */
import type { Experiment } from '../../services/explore/experiments.ts';
import { Exploration, outcomeOf } from '../../services/explore/exploration.ts';
import { mostPoints } from '../../services/explore/fault-points.ts';
import type { Row } from '../../services/explore/table.ts';
import type { Budget } from '../hunt/search.ts';
import type { Shard } from '../seeds.ts';
import type { DescribedScenario } from '../workers/described.ts';
import type { Job, JobResult } from '../workers/job.ts';
import type { Sweep } from '../workers/sweep.ts';

export interface Exploring {
  readonly scenario: Pick<DescribedScenario, 'name' | 'file'>;
  readonly seed: string;
  readonly budget: Pick<Budget, 'trials'>;
  hasTime(): boolean;
  readonly shard: Shard;
  /** Runs jobs on the workers of this machine, or through a queue. */
  runJobs(sweep: Pick<Sweep, 'jobs' | 'stopped' | 'onResult'>): Promise<void>;
  stopped(): boolean;
  /** `number` starts at 1, with the fault-free trial. */
  onTrial(number: number, experiment: Experiment, result: JobResult): void;
}

export interface Explored {
  readonly rows: readonly Row[];
  readonly trials: number;
  readonly pairs: number;
  /** Why the exploration is no pass, even without a failure. */
  readonly problems: readonly string[];
}

export async function runExploration(exploring: Exploring): Promise<Explored> {
  const rounds = new Rounds(exploring);
  const [first] = await rounds.run([{ kind: 'fault-free', cells: [], faults: [] }]);
  if (first?.record.verdict !== 'pass') {
    const why = first?.record.reason ?? 'fix that first';
    return {
      rows: [],
      trials: rounds.trials,
      pairs: 0,
      problems: [`the trial without faults did not pass: ${why}`],
    };
  }
  const exploration = new Exploration(first.survey!, exploring.shard);
  const problems = new Set<string>();
  let pairs = 0;
  for (const round of exploration.rounds()) {
    const results = await rounds.run(round);
    for (const [index, experiment] of round.entries()) {
      if (results[index] === undefined) continue;
      const { record: result, survey } = results[index];
      exploration.learn({ experiment, result, survey });
      if (experiment.kind === 'pair') pairs++;
      if (outcomeOf({ experiment, result, survey }) === 'inconclusive' && problems.size < 5)
        problems.add(`a trial was inconclusive: ${result.reason}`);
    }
    if (results.includes(undefined)) break;
  }
  const { rows, hasVisitedAll } = exploration;
  if (!hasVisitedAll && !exploring.stopped())
    problems.add('the budget ended before every point had every fault: raise --budget');
  if (rows.length >= mostPoints)
    problems.add(`only the first ${mostPoints} fault points were explored`);
  if (
    hasVisitedAll &&
    rows.every(({ cells }) => Object.values(cells).every((one) => one.startsWith('not')))
  )
    problems.add(
      'no fault was injected: no service wrote anything during the chaos phase, or the shard is empty',
    );
  return { rows, trials: rounds.trials, pairs, problems: [...problems] };
}

class Rounds {
  trials = 0;
  readonly #exploring: Exploring;

  constructor(exploring: Exploring) {
    this.#exploring = exploring;
  }

  /** An experiment that did not run has no result. */
  async run(round: readonly Experiment[]): Promise<(JobResult | undefined)[]> {
    const { scenario, seed, budget, runJobs, hasTime, stopped, onTrial } = this.#exploring;
    const before = this.trials;
    const jobs = round.slice(0, budget.trials - before).map(
      ({ faults }): Job => ({
        ...{ scenario: scenario.file, name: scenario.name, seed, explores: faults },
        ...{ outputDirectory: '', digestsFile: null, counts: false, keeps: 'none' },
      }),
    );
    const results = round.map((): JobResult | undefined => undefined);
    if (jobs.length === 0) return results;
    await runJobs({
      jobs,
      stopped: () => stopped() || !hasTime(),
      onResult: (result, job) => {
        const index = jobs.indexOf(job);
        results[index] = result;
        this.trials++;
        onTrial(before + index + 1, round[index]!, result);
      },
    });
    return results;
  }
}

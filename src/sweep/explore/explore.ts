/** Runs an exploration: a fault-free trial, then its rounds until they or the budget end. */
import { verdictWithoutGaps } from '../../harness/run/result.ts';
import type { Experiment } from '../../services/explore/experiments.ts';
import { Exploration, outcomeOf } from '../../services/explore/exploration.ts';
import type { Row } from '../../services/explore/table.ts';
import { mostPoints } from '../../services/faults/engine/fault-points.ts';
import type { Budget } from '../budget.ts';
import type { Shard } from '../seeds.ts';
import type { NamedRequest, TrialResponse, TrialRunner } from '../trial/request.ts';
import { runSweep } from '../trial/sweep.ts';
import type { DescribedScenario } from '../workers/described.ts';

export interface Exploring {
  readonly scenario: Pick<DescribedScenario, 'name' | 'file'>;
  readonly seed: string;
  readonly budget: Pick<Budget, 'trials'>;
  hasTime(): boolean;
  readonly shard: Shard;
  readonly complete?: boolean | undefined;
  readonly runner: TrialRunner;
  readonly interrupted: AbortSignal;
  stopped(): boolean;
  /** `number` starts at 1, with the fault-free trial. */
  onTrial(number: number, experiment: Experiment, response: TrialResponse): void;
}

export interface Explored {
  readonly rows: readonly Row[];
  readonly trials: number;
  readonly pairs: number;
  /** Why the exploration is no pass, even without a failure. */
  readonly problems: readonly string[];
}

export async function runExploration(exploring: Exploring): Promise<Explored> {
  const { scenario, seed, budget, runner, interrupted, hasTime, stopped, onTrial } = exploring;
  const common = { scenario: scenario.file, name: scenario.name, seed, locates: true };
  let trials = 0;
  /** By the names of a trial's gaps, the reason of one such trial. */
  const gaps = new Map<string, string>();
  /** An experiment that did not run has no response. */
  const run = async (round: readonly Experiment[]): Promise<(TrialResponse | undefined)[]> => {
    const before = trials;
    const responses = round.map((): TrialResponse | undefined => undefined);
    await runSweep({
      runner,
      interrupted,
      requests: round.slice(0, budget.trials - before).map(
        ({ faults }): NamedRequest => ({
          ...common,
          explores: faults,
          complete: exploring.complete,
          facts: ['survey', 'reads'],
        }),
      ),
      stopped: () => stopped() || !hasTime(),
      onResponse(response, index) {
        responses[index] = response;
        trials++;
        onTrial(before + index + 1, round[index]!, response);
      },
    });
    for (const { record } of responses.filter((one) => one !== undefined))
      if (record.incomplete)
        gaps.set([...new Set(record.gaps!.map(({ name }) => name))].join(), record.reason!);
    return responses;
  };
  const [first] = await run([{ kind: 'fault-free', cells: [], faults: [] }]);
  if (first === undefined || verdictWithoutGaps(first.record) !== 'pass') {
    const why = first?.record.reason ?? 'fix that first';
    return {
      rows: [],
      trials,
      pairs: 0,
      problems: [`the trial without faults did not pass: ${why}`],
    };
  }
  const exploration = new Exploration(first.survey!, exploring.shard);
  const problems = new Set<string>();
  let pairs = 0;
  for (const round of exploration.rounds()) {
    const results = await run(round);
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
  if (!hasVisitedAll && !stopped())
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
  return { rows, trials, pairs, problems: [...problems, ...gaps.values()] };
}

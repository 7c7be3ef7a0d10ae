/**
 * Decides which trials an exploration runs, round by round. A round depends only on the results of
 * earlier rounds, so the trials are the same with any number of workers.
 */

import { murmur2 } from '../../base/murmur2.ts';
import type { BaseResult } from '../../harness/run/result.ts';
import { verdictWithoutGaps } from '../../harness/run/result.ts';
import type { ReachedPoint } from '../faults/point.ts';
import {
  type Cell,
  type Column,
  columns,
  type Experiment,
  Experiments,
  isRead,
  keyOfCell,
  keyOfRow,
  type Survey,
} from './experiments.ts';
import { type Outcome, type Row, worseOf } from './table.ts';

export interface Tried {
  readonly experiment: Experiment;
  readonly result: Pick<BaseResult, 'verdict' | 'faults' | 'incomplete'>;
  /** Undefined if the trial did not come to its end. */
  readonly survey: Survey | undefined;
}

const pairsPerRound = 256;
/** The columns before `server-fault`, whose trials are short. */
const chained = columns.slice(0, columns.indexOf('server-fault'));
/** The first visit can differ from the others, as when it opens the connection. */
const usualVisit = 3;

export class Exploration {
  /** Every cell that can be reached has had its trial. */
  hasVisitedAll = false;
  readonly #experiments: Experiments;
  readonly #isMine: (key: string) => boolean;
  readonly #steady: readonly Cell[];
  readonly #rows = new Map<string, ReachedPoint>();
  readonly #outcomes = new Map<string, Outcome>();
  /** Single faults that held, with the points that were reached after them. */
  readonly #survived: { readonly first: Experiment; readonly seconds: readonly Cell[] }[] = [];
  readonly #suspects = new Set<Column>();

  /** `shard.index` starts at 1. */
  constructor(faultFree: Survey, shard: { readonly index: number; readonly count: number }) {
    this.#experiments = new Experiments(faultFree);
    this.#isMine = (key) =>
      (murmur2(new TextEncoder().encode(key)) >>> 0) % shard.count === shard.index - 1;
    this.#steady = this.#cellsOf(faultFree);
    for (const cell of this.#steady) this.#outcomes.set(keyOfCell(cell), 'not run');
  }

  get rows(): Row[] {
    return [...this.#rows.values()].map((at): Row => {
      const cells = this.#experiments.cellsOf([at]).flatMap((cell) => {
        const outcome = this.#outcomes.get(keyOfCell(cell));
        if (outcome === undefined && cell.column === 'server-fault') return [];
        return [[cell.column, outcome ?? (this.hasVisitedAll ? 'not reached' : 'not run')]];
      });
      return {
        service: at.service,
        point: at.point,
        source: at.source,
        cells: Object.fromEntries(cells),
      };
    });
  }

  /** Call `learn` with the results of a round, in its order, before taking the next. */
  *rounds(): Generator<Experiment[]> {
    const experiments = this.#experiments;
    const mine = this.#steady.filter((cell) => this.#isMine(keyOfCell(cell)));
    yield chained.flatMap((name) =>
      experiments.chains(mine.filter(({ column }) => column === name)),
    );
    const isSuspect = ({ column }: Cell): number => Number(this.#suspects.has(column));
    const singles = mine.toSorted((a, b) => isSuspect(b) - isSuspect(a));
    const isShort = ({ column, at }: Cell): boolean =>
      chained.slice(0, 5).includes(column) && !isRead(at);
    for (const short of [true, false]) {
      yield singles
        .filter((cell) => isShort(cell) === short)
        .map((cell) => experiments.single(cell, usualVisit));
      yield this.#recoveryPairs(short ? isShort : () => true);
    }
    this.hasVisitedAll = true;
    let round: Experiment[] = [];
    for (const experiment of this.#pairs(mine)) {
      if (round.push(experiment) < pairsPerRound) continue;
      yield round;
      round = [];
    }
    yield round;
  }

  learn({ experiment, result, survey }: Tried): void {
    const { kind, cells } = experiment;
    const last = cells.at(-1)!;
    const seconds = survey === undefined ? [] : this.#cellsOf(survey);
    const outcome = outcomeOf({ experiment, result, survey });
    if (kind === 'chain') {
      if (result.verdict === 'fail') this.#suspects.add(last.column);
      return;
    }
    const key = keyOfCell(last);
    const before = this.#outcomes.get(key);
    this.#outcomes.set(key, worseOf(before ?? 'not run', outcome));
    if (
      kind === 'single' &&
      outcome === 'held' &&
      before === 'not run' &&
      last.column !== 'server-fault'
    )
      this.#survived.push({
        first: experiment,
        seconds: seconds.filter(({ column }) => column !== 'server-fault'),
      });
  }

  #cellsOf({ points }: Survey): Cell[] {
    for (const one of points)
      if (!this.#rows.has(keyOfRow(one))) this.#rows.set(keyOfRow(one), one);
    return this.#experiments.cellsOf(points.filter(({ hits }) => hits > 0));
  }

  /** Start-up, shutdown and error handling run only after another fault. */
  #recoveryPairs(isWanted: (cell: Cell) => boolean): Experiment[] {
    return this.#survived.flatMap(({ first, seconds }) =>
      seconds.flatMap((second) => {
        if (!isWanted(second) || this.#outcomes.has(keyOfCell(second))) return [];
        this.#outcomes.set(keyOfCell(second), 'not run');
        return this.#experiments.pair(first, second, 1);
      }),
    );
  }

  /** All pairs by the sum of their ranks, and each single fault again at other visits. */
  *#pairs(singles: readonly Cell[]): Generator<Experiment> {
    const survived = [...this.#survived];
    const widest = Math.max(0, ...survived.map(({ seconds }) => seconds.length));
    for (const [visit, singleVisit] of [
      [1, 17],
      [2, 41],
    ] as const) {
      for (let sum = 0; sum < Math.max(singles.length, survived.length + widest); sum++) {
        const again = singles[sum];
        if (again !== undefined && again.at.hits > 4 * usualVisit)
          yield this.#experiments.single(again, singleVisit);
        for (const [rank, { first, seconds }] of survived.slice(0, sum + 1).entries()) {
          const second = seconds[sum - rank];
          if (second !== undefined && !this.#outcomes.get(keyOfCell(second))?.startsWith('broke'))
            yield this.#experiments.pair(first, second, visit);
        }
      }
    }
  }
}

/** For the last fault of the experiment. */
export function outcomeOf({ experiment, result, survey }: Tried): Outcome {
  if (survey === undefined || verdictWithoutGaps(result) === 'inconclusive') return 'inconclusive';
  const last = result.faults.find(({ id }) => id === experiment.faults.length - 1);
  if (last?.tookEffect !== true) return 'not reached';
  if (result.verdict === 'fail') return experiment.kind === 'pair' ? 'broke in a pair' : 'broke';
  return 'held';
}

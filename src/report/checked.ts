/** What the checks of many trials exercised, allowed and excused, summed by property. */
import type { Anomalies, Exercised } from '../harness/check/ledger.ts';
import type { TrialResult } from '../trial/run/result.ts';

export interface AnomalySum extends Anomalies {
  readonly trials: number;
  /** The trial that `first` is from. */
  readonly scenario: string;
  readonly seed: string;
}

export interface Checked {
  /** `trials` counts those in which the property was exercised while it was guaranteed. */
  readonly exercised: Readonly<Record<string, Exercised & { readonly trials: number }>>;
  readonly anomalies: readonly AnomalySum[];
}

type Counted = Pick<TrialResult, 'scenario' | 'seed' | 'exercised' | 'anomalies'>;

const compare = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });
const placeOf = ({ scenario, seed }: AnomalySum): string => `${scenario} ${seed}`;

/** The sum does not depend on the order in which its parts are added. */
export class CheckedSum {
  readonly #exercised = new Map<string, Checked['exercised'][string]>();
  readonly #anomalies = new Map<string, AnomalySum>();

  /** Results of earlier releases have no counts, and add nothing. */
  addTrial({ scenario, seed, exercised = {}, anomalies = [] }: Counted): this {
    for (const [name, one] of Object.entries(exercised))
      this.#exercise(name, { ...one, trials: Number(one.guaranteed > 0) });
    for (const one of anomalies) this.#note({ ...one, scenario, seed, trials: 1 });
    return this;
  }

  add({ exercised, anomalies }: Checked): this {
    for (const [name, one] of Object.entries(exercised)) this.#exercise(name, one);
    for (const one of anomalies) this.#note(one);
    return this;
  }

  get total(): Checked {
    const sorted = <T>(map: Map<string, T>) => [...map].sort(([a], [b]) => compare(a, b));
    return {
      exercised: Object.fromEntries(sorted(this.#exercised)),
      anomalies: sorted(this.#anomalies).map(([, one]) => one),
    };
  }

  #exercise(name: string, one: Checked['exercised'][string]): void {
    const { times, guaranteed, trials } = one;
    const before = this.#exercised.get(name) ?? { times: 0, guaranteed: 0, trials: 0 };
    const excuses = Object.keys({ ...before.skipped, ...one.skipped }).sort();
    const skips = excuses.map((key) => [
      key,
      (before.skipped?.[key] ?? 0) + (one.skipped?.[key] ?? 0),
    ]);
    this.#exercised.set(name, {
      times: before.times + times,
      guaranteed: before.guaranteed + guaranteed,
      trials: before.trials + trials,
      ...(skips.length > 0 && { skipped: Object.fromEntries(skips) }),
    });
  }

  #note(one: AnomalySum): void {
    const key = `${one.kind} ${one.property} ${one.rule}`;
    const before = this.#anomalies.get(key) ?? { ...one, count: 0, trials: 0 };
    const first = compare(placeOf(one), placeOf(before)) < 0 ? one : before;
    const sums = { count: before.count + one.count, trials: before.trials + one.trials };
    this.#anomalies.set(key, { ...first, ...sums });
  }
}

/** A sweep has its own sum, because a very long one does not keep the counts of every trial. */
export const checkedOf = (end: {
  readonly records: readonly Counted[];
  readonly checked?: Checked | undefined;
}): Checked =>
  end.checked ?? end.records.reduce((sum, one) => sum.addTrial(one), new CheckedSum()).total;

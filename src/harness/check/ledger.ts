/** Counts what a trial exercised and skipped, and the anomalies that were allowed or excused. */
import type { RiskCounter, RiskPlace } from '../../base/mark.ts';
import { microsToMs } from '../../base/time.ts';
import type { BaseFinding } from './check.ts';
import type { About, AnyBaseProperty } from './property.ts';

/** How often a property could have been violated, and how often it was also guaranteed. */
export interface Exercised {
  readonly times: number;
  readonly guaranteed: number;
  /** By excuse, the cases that a check could not decide. They are not part of `times`. */
  readonly skipped?: Readonly<Record<string, number>> | undefined;
}

/** Anomalies of one property that are not violations, for one reason. */
export interface Anomalies {
  readonly property: string;
  /** `allowed`: the configuration never promised otherwise. `excused`: a named rule explains it. */
  readonly kind: 'allowed' | 'excused';
  /** The setting that allows them, or the name of the excuse. */
  readonly rule: string;
  readonly count: number;
  /** The first case. `at` is in virtual milliseconds. */
  readonly first: { readonly at: number; readonly about: About; readonly message: string };
}

/** What only the system knows about its properties. */
export interface Promises {
  isGuaranteed(property: { readonly name: string }, place: RiskPlace | undefined): boolean;
  /** By coverage mark, the property that the mark exercises. */
  readonly markedRisks: ReadonlyMap<string, { readonly name: string }>;
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

export class Ledger implements RiskCounter {
  /** If absent, every property is guaranteed. */
  guarantees: Promises | undefined;
  readonly #exercised = new Map<string, Mutable<Exercised>>();
  readonly #anomalies = new Map<string, Mutable<Anomalies>>();

  risk(property: { readonly name: string }, place: RiskPlace | undefined): void {
    const counts = this.#countsOf(property.name);
    counts.times++;
    if (this.guarantees?.isGuaranteed(property, place) ?? true) counts.guaranteed++;
  }

  skip(property: { readonly name: string }, excuse: string): void {
    const counts = this.#countsOf(property.name);
    counts.skipped = { ...counts.skipped, [excuse]: (counts.skipped?.[excuse] ?? 0) + 1 };
  }

  mark(name: string): void {
    const property = this.guarantees?.markedRisks.get(name);
    if (property !== undefined) this.risk(property, undefined);
  }

  /** Records the finding if it is excused or allowed, and returns whether it is. */
  absorbs(property: AnyBaseProperty, finding: BaseFinding): boolean {
    const { excusedBy, allowedBy, about, atUs } = finding;
    const rule = excusedBy?.name ?? allowedBy ?? null;
    if (rule === null) return false;
    const kind = excusedBy ? 'excused' : 'allowed';
    const key = `${property.name} ${kind} ${rule}`;
    const known = this.#anomalies.get(key);
    if (known !== undefined) known.count++;
    else {
      const first = { at: microsToMs(atUs), about, message: property.say(about as never) };
      this.#anomalies.set(key, { property: property.name, kind, rule, count: 1, first });
    }
    return true;
  }

  get exercised(): Record<string, Exercised> {
    const sorted = [...this.#exercised].sort(([a], [b]) => (a < b ? -1 : 1));
    return Object.fromEntries(sorted.map(([name, counts]) => [name, { ...counts }]));
  }

  get anomalies(): Anomalies[] {
    return [...this.#anomalies.values()].map((one) => ({ ...one }));
  }

  #countsOf(property: string): Mutable<Exercised> {
    let counts = this.#exercised.get(property);
    if (counts === undefined) {
      counts = { times: 0, guaranteed: 0 };
      this.#exercised.set(property, counts);
    }
    return counts;
  }
}

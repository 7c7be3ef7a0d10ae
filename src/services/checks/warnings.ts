/**
 * Anomalies of a service that fail no trial. Each has a named rule, and the result counts its
 * cases. `allowed`: the settings never promised otherwise. `excused`: something that had already
 * happened explains it. `warning`: worth a look.
 */

import type { Excuse } from '../../harness/check/excuse.ts';
import { warningRules } from './warning-rules.ts';

export interface Warning {
  readonly rule: string;
  readonly kind: 'allowed' | 'excused' | 'warning';
  /** `not-checked` is a gap, which `complete` does not let pass. Missing in earlier releases. */
  readonly class?: 'allowed' | 'advice' | 'not-checked';
  /** The entry of `machines`, or the flow, that it is about. */
  readonly subject: string;
  /** What tells cases of one rule apart, such as a setting or a topic; often empty. */
  readonly detail: string;
  readonly count: number;
  /** The first case, in one sentence. */
  readonly message: string;
}

/** Only the results of earlier releases have `no-fault-point`. */
export type WarningRule = keyof typeof warningRules | 'no-fault-point';

/** A user's own excuse has no class, and allows its anomaly. A user's own rule is advice. */
function definitionOf(why: WarningRule | Excuse): Required<Pick<Warning, 'kind' | 'class'>> {
  if (typeof why !== 'string') return { class: 'allowed', ...why, kind: 'excused' };
  return warningRules[why as keyof typeof warningRules] ?? { kind: 'warning', class: 'advice' };
}

export class Warnings {
  readonly #cases = new Map<string, Warning>();

  /** Cases with the same rule, subject and `detail` are counted together. */
  add(why: WarningRule | Excuse, subject: string, message: string, count = 1, detail = ''): void {
    const rule = typeof why === 'string' ? why : why.name;
    const key = JSON.stringify([rule, subject, detail]);
    const definition = definitionOf(why);
    const first = this.#cases.get(key) ?? {
      rule,
      kind: definition.kind,
      class: definition.class,
      subject,
      detail,
      count: 0,
      message,
    };
    this.#cases.set(key, { ...first, count: first.count + count });
  }

  /** Adds a case that leaves nothing unchecked, although other cases of its rule are gaps. */
  advise(rule: WarningRule, subject: string, message: string, count = 1): void {
    const { kind } = definitionOf(rule);
    const warning = { rule, kind, class: 'advice', subject, detail: '', count, message } as const;
    this.#cases.set(JSON.stringify([rule, subject]), warning);
  }

  get all(): Warning[] {
    return [...this.#cases.values()];
  }
}

/** Findings of the service checks that are not violations. The result counts them by rule. */

import type { Excuse } from '../../harness/check/excuse.ts';
import { builtInWarnings, type WarningRule } from './warning-rules.ts';

export interface Warning {
  readonly rule: string;
  /** `allowed` by a setting or a declaration, `excused` by an earlier event, or neither. */
  readonly kind: 'allowed' | 'excused' | 'warning';
  /** `not-checked` marks a gap in the trial's checks. Missing in results of earlier releases. */
  readonly class?: 'allowed' | 'advice' | 'not-checked';
  /** What its rule means, such as `set-aside`. Missing for a user's own rule. */
  readonly outcome?: string;
  /** The entry of `machines`, or the flow, that it is about. */
  readonly subject: string;
  /** Distinguishes the warnings of one rule, such as by a setting or a topic. Often empty. */
  readonly detail: string;
  readonly count: number;
  /** The first case, in one sentence. */
  readonly message: string;
}

/** Classifies a warning. A user-defined excuse is `allowed`; a user-defined rule is `advice`. */
function definitionOf(why: WarningRule | Excuse): Pick<Warning, 'kind' | 'class' | 'outcome'> {
  const isExcuse = typeof why !== 'string';
  const known = builtInWarnings.get(isExcuse ? why.name : why);
  const name = known?.class ?? (isExcuse ? 'allowed' : 'advice');
  const kind = isExcuse ? 'excused' : name === 'allowed' ? name : 'warning';
  return { kind, class: name, ...(known && { outcome: known.outcome }) };
}

export class Warnings {
  readonly #cases = new Map<string, Warning>();

  /** Cases with the same rule, subject and `detail` are counted together. */
  add(why: WarningRule | Excuse, subject: string, message: string, count = 1, detail = ''): void {
    const rule = typeof why === 'string' ? why : why.name;
    const key = JSON.stringify([rule, subject, detail]);
    const first = this.#cases.get(key) ?? {
      rule,
      ...definitionOf(why),
      subject,
      detail,
      count: 0,
      message,
    };
    this.#cases.set(key, { ...first, count: first.count + count });
  }

  get all(): Warning[] {
    return [...this.#cases.values()];
  }
}

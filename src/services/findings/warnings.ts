/** Findings of the service checks that are not violations. The result counts them by rule. */

import type { Excuse } from '../../harness/check/excuse.ts';
import { builtInWarnings, type WarningRule } from './warning-rules.ts';

export interface Warning {
  readonly rule: string;
  /**
   * Why this is no violation. `allowed`: a setting or a declaration permits it. `excused`: an
   * earlier event, such as a fault, explains it. `warning`: neither.
   */
  readonly kind: 'allowed' | 'excused' | 'warning';
  /**
   * The effect on the verdict. `not-checked` means that part of the trial went unchecked; the
   * others have none. Missing in results that older versions of Ordeal stored.
   */
  readonly class?: 'allowed' | 'advice' | 'not-checked';
  /** The category of `rule`, such as `set-aside` for dead letters. Missing for a user's rule. */
  readonly outcome?: string;
  /** The name of the flow, or of the scenario's machine, that the warning is about. */
  readonly subject: string;
  /** Distinguishes the warnings of one rule, such as by a setting or a topic. Often empty. */
  readonly detail: string;
  readonly count: number;
  /** One sentence that describes the first occurrence. */
  readonly message: string;
}

/**
 * Looks up how a warning is classified. One that is not built in gets the class `allowed` if it is
 * an `Excuse`, and `advice` otherwise.
 */
function definitionOf(why: WarningRule | Excuse): Pick<Warning, 'kind' | 'class' | 'outcome'> {
  const isExcuse = typeof why !== 'string';
  const known = builtInWarnings.get(isExcuse ? why.name : why);
  const name = known?.class ?? (isExcuse ? 'allowed' : 'advice');
  const kind = isExcuse ? 'excused' : name === 'allowed' ? name : 'warning';
  return { kind, class: name, ...(known && { outcome: known.outcome }) };
}

export class Warnings {
  readonly #cases = new Map<string, Warning>();

  /** Records a warning. Those with the same rule, subject and `detail` are merged and counted. */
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

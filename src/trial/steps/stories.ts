/**
 * Adds a causal explanation (story) to each violation by a service. If building the explanation
 * throws, the result gets a warning instead.
 */

import { microsToMs } from '../../base/time.ts';
import type { Findings } from '../../services/findings/findings.ts';
import { type Warning, Warnings } from '../../services/findings/warnings.ts';
import type { TrialResult, ViolationReport } from '../run/result.ts';

/** The fields of a violation that an explanation can replace. */
export type Account = Pick<ViolationReport, 'about' | 'at' | 'evidence'>;

export interface Explanation {
  /**
   * For each violation, by index, the values that replace its `about`, `at` and `evidence`.
   * Undefined keeps them.
   */
  readonly accounts?: readonly (Account | undefined)[];
  readonly warnings?: readonly Warning[];
  /** Problems that only the replay found, with its extra checks. They do not change the verdict. */
  readonly suspicions?: readonly ViolationReport[];
}

/** Whether the violation is about a service. Only those get a causal explanation (story). */
export const hasStory = ({ evidence }: ViolationReport): boolean => evidence[0]?.is === 'service';

/**
 * Returns `result` with an explanation merged in. All explanations go through this function, which
 * cannot add or remove a violation.
 */
export function explained(
  result: TrialResult,
  { accounts = [], warnings = [], suspicions = [] }: Explanation,
): TrialResult {
  const violations = result.violations.map((one, index) => {
    const { about, at, evidence } = accounts[index] ?? one;
    return { ...one, about, at, evidence };
  });
  return {
    ...result,
    violations,
    ...(suspicions.length > 0 && { suspicions: [...(result.suspicions ?? []), ...suspicions] }),
    ...(warnings.length > 0 && { warnings: [...(result.warnings ?? []), ...warnings] }),
  };
}

export function failed(subject: string, what: string, error: unknown): { warnings: Warning[] } {
  const warnings = new Warnings();
  warnings.add('story-failed', subject, `${what} failed: ${error}`);
  return { warnings: warnings.all };
}

export function storiesOf({ violations }: TrialResult, findings?: Findings): Explanation {
  const warnings: Warning[] = [];
  const accounts = violations.map(({ property, about }): Account | undefined => {
    try {
      const told = findings?.stories.get(about)?.();
      if (told === undefined) return undefined;
      const { service } = { ...about, ...told.about } as { service?: string };
      const evidence = told.story.proof(service) as unknown as Account['evidence'];
      const at = microsToMs(told.story.decidedUs);
      return { about: { ...about, ...told.about } as Account['about'], at, evidence };
    } catch (error) {
      const subject = String(about.flow ?? about.service);
      warnings.push(...failed(subject, `the story of ${about.id ?? property}`, error).warnings);
      return undefined;
    }
  });
  return { accounts, warnings };
}

import { microsToMs } from '../../base/time.ts';
import type { BaseViolation } from '../check/check.ts';
import type { BaseViolationReport } from './result.ts';
import type { Trial } from './trial.ts';

/** A violation as a result stores it. That of a custom property includes its messages. */
export function reportOf(violation: BaseViolation, { system, checks }: Trial): BaseViolationReport {
  const { property, about, subject, atUs, evidence, brokeWith } = violation;
  const report = { property, about, subject, at: microsToMs(atUs), evidence, brokeWith };
  if (system.builtInProperties.includes(property)) return report;
  const defined = checks.propertyOf(property);
  return { ...report, words: { sentence: defined.sentence, said: defined.say(about as never) } };
}

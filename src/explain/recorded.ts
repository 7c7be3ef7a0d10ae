/** Gives a replay the stories of the run that it repeats, so that no control has to run again. */

import type { TrialResult } from '../trial/run/result.ts';
import { explained } from '../trial/steps/stories.ts';

/** An edit can move the lines of a real process and keep its digest. `ownFiles` shows that. */
const identityOf = ({ digest, toolchain, violations }: TrialResult): string =>
  JSON.stringify([digest, toolchain?.ownFiles, violations.map(({ property }) => property)]);

/**
 * Returns `result` with what the explanation added to `recorded`, or null if the two runs differ.
 * `recorded` must be an explained result of the same scenario code.
 */
export function explainedLike(result: TrialResult, recorded: TrialResult): TrialResult | null {
  if (identityOf(result) !== identityOf(recorded)) return null;
  const { violations: accounts, suspicions, warnings, needsFault } = recorded;
  return {
    ...explained(result, { accounts }),
    ...(suspicions && { suspicions }),
    ...(warnings && { warnings }),
    ...(needsFault !== undefined && { needsFault }),
  };
}

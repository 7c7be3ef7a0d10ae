/** The names that an entry of `acceptGaps` can begin with. */

import { generalGapNames } from '../../harness/run/gaps.ts';
import { builtInWarnings } from '../../services/findings/warning-rules.ts';

export const gapNames: readonly string[] = [
  ...new Set(
    [...builtInWarnings].flatMap(([name, one]) =>
      one.class === 'not-checked' ? [name, one.acceptedAs ?? name] : [],
    ),
  ),
  ...generalGapNames,
  // To accept it would pass a missing output.
].filter((name) => name !== 'timer-pending');

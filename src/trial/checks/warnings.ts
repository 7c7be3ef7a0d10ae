/** All built-in warnings with their classes, and the names of all gaps. */

import { generalGapNames } from '../../harness/run/gaps.ts';
import * as excuses from '../../kafka-services/checks/excuses.ts';
import { type Classified, warningRules } from '../../services/checks/warning-rules.ts';

export const builtInWarnings: ReadonlyMap<string, Classified> = new Map<string, Classified>([
  ...Object.entries(warningRules),
  ...Object.values(excuses).map((one) => [one.name, one] as const),
]);

export const realTimeFallback = 'real-time-fallback';

export const gapNames: readonly string[] = [
  ...[...builtInWarnings].flatMap(([name, one]) => (one.class === 'not-checked' ? name : [])),
  ...generalGapNames,
  realTimeFallback,
];

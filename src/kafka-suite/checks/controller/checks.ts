/** The checks of this subject, each with the properties that it reports. */

import { checker, invariant } from '../definition.ts';
import { checkpointsInTime, compactionSafe, recoveredAsWritten } from '../storage/properties.ts';
import { checkAtRest } from './at-rest.ts';
import { livesStatements } from './broker-epochs.ts';
import { controllerStatements } from './decisions.ts';
import * as p from './properties.ts';

export const epochs = invariant('controller/broker-epochs', [p.heedsFormerLife], (c) =>
  livesStatements(c.logs, c.lives, c.report),
);
export const decisions = invariant(
  'controller/decisions',
  [p.decidesOnCommitted, p.fencedBySession],
  controllerStatements,
);
export const atRest = checker(
  'controller/at-rest',
  [
    p.metadataAsLogged,
    p.settingsAsCommitted,
    compactionSafe,
    recoveredAsWritten,
    checkpointsInTime,
  ],
  (_, report, { atRest }) => checkAtRest(atRest, report),
);

/** The checks of this subject, each with the properties that it reports. */

import { AppliedMetadata } from '../../model/applied-metadata.ts';
import { type CheckDefinition, checker, invariant, watcher } from '../definition.ts';
import { checkpointsInTime, compactionSafe, recoveredAsWritten } from '../storage/properties.ts';
import { alterPartitionCheck } from './alter-partition.ts';
import { checkAtRest } from './at-rest.ts';
import { brokerClaimsCheck } from './broker-claims.ts';
import { livesStatements } from './broker-epochs.ts';
import { brokerLifecycleCheck } from './broker-lifecycle.ts';
import { brokerRequestsCheck } from './broker-requests.ts';
import { controllerStatements } from './decisions.ts';
import { electLeadersCheck } from './elect-leaders.ts';
import { partitionChangesCheck } from './partition-changes.ts';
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
export const claims = watcher('controller/claims', [p.brokerReportsItsState], brokerClaimsCheck);
export const lifecycle = watcher(
  'controller/lifecycle',
  [p.brokerFollowsLifecycle],
  brokerLifecycleCheck,
);

/** These share one model, which gets each event first. */
export const rules: CheckDefinition = (context) => {
  const c = { ...context, applied: new AppliedMetadata() };
  const [responses, changes] = [[p.controllerResponseMatchesLog], [p.legalPartitionChange]];
  return [
    { name: 'controller/metadata', properties: [...responses, ...changes], on: c.applied.on },
    { name: 'controller/partition-changes', properties: changes, on: partitionChangesCheck(c) },
    { name: 'controller/alter-partition', properties: responses, on: alterPartitionCheck(c) },
    { name: 'controller/broker-requests', properties: responses, on: brokerRequestsCheck(c) },
    { name: 'controller/elect-leaders', properties: responses, on: electLeadersCheck(c) },
  ];
};

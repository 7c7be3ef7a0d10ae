/**
 * Verifies that no earlier offset remains once the deletion of a group is acknowledged. It does not
 * verify offsets that are committed during the deletion.
 */
import { atRisk } from '../../../base/mark.ts';
import type { Checker } from '../contract.ts';
import { operationEvidence } from '../evidence.ts';
import { deposedCoordinator } from './excuses.ts';
import { deletedGroupGone } from './properties.ts';

export const checkDeletions: Checker = ({ deposedResponses, groups, history }, report) => {
  for (const operation of history.operations.all) {
    const { about, completedUs, invokedUs, kind, outcome } = operation;
    if (kind !== 'delete-group' || outcome !== 'ok') continue; // no case
    const log = groups.find(String(about.group));
    if (log === undefined) continue; // no case
    const isStale = deposedResponses.has(log.group, { notFound: true }, invokedUs, completedUs);
    for (const partition of log.partitions) {
      if (log.inForce(partition, invokedUs) < 0) continue; // no case
      atRisk(deletedGroupGone, { group: log.group, partition: log.coordinator });
      const since = log.between(partition, invokedUs, completedUs);
      if (since.length > 0) continue; // holds
      const offset = log.inForce(partition, completedUs);
      report(deletedGroupGone, {
        about: { group: log.group, partition, offset },
        atUs: completedUs,
        partition: log.coordinator,
        excusedBy: isStale ? deposedCoordinator : null,
        evidence: [operationEvidence(operation)],
      });
    }
  }
};

/** Names the known bug of Apache Kafka that has caused a violation. It changes no verdict. */

import type { PropertyName } from '../../checks/registry.ts';
import type { RealNodeFacts } from '../../run/node-facts.ts';
import * as ofGroups from './consumer-groups.ts';
import type { KnownFinding, Scene } from './finding.ts';
import * as metadata from './metadata.ts';
import * as ofShares from './share-groups.ts';
import * as storage from './storage.ts';
import * as ofTransactions from './transactions.ts';

export const knownFindings: readonly KnownFinding[] = [
  storage.fullDiskRecovery,
  metadata.inheritedTopicSettings,
  ofTransactions.offlinePartitionMarker,
  ofTransactions.lateDuplicateProduce,
  ofTransactions.restartedCoordinator,
  ofTransactions.unreadTransactionLog,
  ofShares.abortedShareWindow,
  ofShares.deletedShareGap,
  ofShares.lateShareInitialization,
  ofGroups.convertsInRebalance,
  ofGroups.abandonedJoin,
  ofGroups.revertedStaticMember,
  ofGroups.outdatedStaticMember,
  storage.unsyncedMetadata,
  storage.leadsUnregistered,
];

/** Call it before any check subscribes to the events. */
export function watchKnown(scene: Scene): RealNodeFacts['knownFindingOf'] {
  const watched = knownFindings.map((one) => ({ ...one, explains: one.watch(scene) }));
  return (property, finding) =>
    watched.find(
      ({ properties, explains }) =>
        (properties === 'any' || properties.includes(property as PropertyName)) &&
        explains(finding),
    )?.id;
}

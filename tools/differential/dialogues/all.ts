/** The whole dialogue, in the order in which it is led. */

import type { Group } from '../dialogue.ts';
import { produceFaulty, produceOrdinary, produceSettings } from './00-produce.ts';
import { idempotence, produceSeveral } from './00-produce-several.ts';
import { fetchBounds, fetchOrdinary, fetchSessions } from './01-fetch.ts';
import { leaderEpochs, listOffsets, listOffsetsByCodec } from './02-list-offsets.ts';
import { metadata } from './03-metadata.ts';
import { deleteGroups, offsetCommit, offsetDelete, offsetFetch } from './08-offsets.ts';
import { classicGroups, classicRefusals } from './11-classic-groups.ts';
import { describeGroups, groupConfigs, listGroups } from './15-described-groups.ts';
import {
  beyondBounds,
  createPartitions,
  createTopics,
  deleteTopics,
  lifeOfTopics,
} from './19-create-topics.ts';
import { transactionRequests, transactions } from './26-transactions.ts';
import { alterConfigs, describeConfigs } from './32-configs.ts';
import { logDirectories } from './34-log-directories.ts';
import { reassignments } from './45-reassignments.ts';
import { consumerGroups, consumerRefusals } from './68-consumer-groups.ts';
import { quorumChanges } from './80-quorum.ts';
import {
  apiVersions,
  describeTopicPartitions,
  findCoordinator,
  initProducerId,
  quorumAndCluster,
} from './cluster.ts';
import { severalConnections } from './connections.ts';
import { almostRequests, noRequests, notServed } from './frames.ts';
import { recreatedTopics } from './recreated-topics.ts';
import { missingRights, saslExchanges, securityAdmin, withoutAuthorizer } from './security.ts';
import { shareAcknowledgements } from './share/acknowledging.ts';
import { shareOffsets, shareSettings } from './share/administration.ts';
import { shareAcquisition, shareSessions } from './share/fetching.ts';
import { shareMembership } from './share/membership.ts';
import { shareRights } from './share/rights.ts';
import { shareState } from './share/state.ts';

export const groups = (): readonly Group[] => [
  // Before anybody has changed the settings of brokers.
  transactions(),
  transactionRequests(),
  shareState(),
  shareMembership(),
  shareSessions(),
  shareAcquisition(),
  shareAcknowledgements(),
  shareOffsets(),
  shareSettings(),
  produceOrdinary(),
  produceFaulty(),
  produceSettings(),
  produceSeveral(),
  idempotence(),
  fetchOrdinary(),
  fetchBounds(),
  fetchSessions(),
  listOffsets(),
  leaderEpochs(),
  metadata(),
  createTopics(),
  deleteTopics(),
  createPartitions(),
  reassignments(),
  logDirectories(),
  lifeOfTopics(),
  describeConfigs(),
  alterConfigs(),
  apiVersions(),
  findCoordinator(),
  initProducerId(),
  quorumAndCluster(),
  quorumChanges(),
  describeTopicPartitions(),
  offsetCommit(),
  offsetFetch(),
  offsetDelete(),
  deleteGroups(),
  classicGroups(),
  classicRefusals(),
  describeGroups(),
  listGroups(),
  consumerGroups(),
  consumerRefusals(),
  severalConnections(),
  recreatedTopics(),
  groupConfigs(),
  listOffsetsByCodec(),
  almostRequests(),
  noRequests(),
  notServed(),
  beyondBounds(),
  withoutAuthorizer(),
  saslExchanges(),
  missingRights(),
  securityAdmin(),
  shareRights(),
];

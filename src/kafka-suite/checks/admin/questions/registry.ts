import { whatIsAborted } from './aborts.ts';
import { whichChangesAreRefused } from './changes-refused.ts';
import { howTheQuorumStands, whichBrokers, whichBrokersAreRemoved } from './cluster.ts';
import { whatGroupsCommitted, whoHasVanished, whoIsInGroups } from './groups.ts';
import { howLargeLogsAre, whereLogsEnd, whoWrites } from './logs.ts';
import { whatLeadersFind } from './look-ups.ts';
import type { Question } from './question.ts';
import {
  whichReadsAreRefused,
  whichWritesAreRefused,
  whoMayNotActForGroups,
} from './requests-refused.ts';
import { whatSessionsRead } from './sessions.ts';
import { whichSettingsHold } from './settings.ts';
import { whichSettingsAreTaken } from './settings-checked.ts';
import { whichTopicsAreUnknown, whoLeads, whoLeadsForOlderClients, whoMayLead } from './topics.ts';
import {
  howTransactionsEnded,
  whoGivesProducerIds,
  whoMayNotActForProducers,
} from './transactions.ts';

/** While members of groups live and read what there still is. */
export const ofGroups: readonly Question[] = [whoIsInGroups, whoMayNotActForGroups];

/** When nobody writes or reads any more. What is refused comes first: it must leave no trace. */
export const ofAllElse: readonly Question[] = [
  whichChangesAreRefused,
  whichSettingsAreTaken,
  whichReadsAreRefused,
  whichWritesAreRefused,
  whoMayNotActForProducers,
  whoGivesProducerIds,
  whichBrokers,
  whichBrokersAreRemoved,
  howTheQuorumStands,
  whoLeads,
  whoLeadsForOlderClients,
  whichTopicsAreUnknown,
  whoMayLead,
  whichSettingsHold,
  whoHasVanished,
  whatGroupsCommitted,
  howTransactionsEnded,
  whereLogsEnd,
  whatLeadersFind,
  whatIsAborted,
  whatSessionsRead,
  whoWrites,
  howLargeLogsAre,
];

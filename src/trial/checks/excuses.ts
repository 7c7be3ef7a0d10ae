/** All built-in excuses. A new one only needs to be exported from its subject's file. */

import { type Excuse, isExcuse } from '../../harness/check/excuse.ts';
import * as general from '../../harness/check/excuses.ts';
import * as services from '../../kafka-services/checks/excuses.ts';
import * as admin from '../../kafka-suite/checks/admin/excuses.ts';
import * as controller from '../../kafka-suite/checks/controller/excuses.ts';
import * as delivery from '../../kafka-suite/checks/delivery/excuses.ts';
import * as groups from '../../kafka-suite/checks/groups/excuses.ts';
import * as liveness from '../../kafka-suite/checks/liveness/excuses.ts';
import * as quorum from '../../kafka-suite/checks/quorum/excuses.ts';
import * as replication from '../../kafka-suite/checks/replication/excuses.ts';
import * as share from '../../kafka-suite/checks/share/excuses.ts';
import * as storage from '../../kafka-suite/checks/storage/excuses.ts';
import * as transactions from '../../kafka-suite/checks/transactions/excuses.ts';

const subjects = [
  delivery,
  replication,
  storage,
  quorum,
  controller,
  groups,
  share,
  transactions,
  admin,
  liveness,
  services,
  general,
];

/** By subject, then by name. */
export const excuses: readonly Excuse[] = subjects.flatMap((exports) =>
  Object.values<unknown>(exports)
    .filter(isExcuse)
    .sort((a, b) => (a.name < b.name ? -1 : 1)),
);

/** All built-in excuses. A new one only needs to be exported from its subject's file. */
import { type Excuse, isExcuse } from '../../harness/check/excuse.ts';
import * as admin from './admin/excuses.ts';
import * as controller from './controller/excuses.ts';
import * as delivery from './delivery/excuses.ts';
import * as groups from './groups/excuses.ts';
import * as liveness from './liveness/excuses.ts';
import * as quorum from './quorum/excuses.ts';
import * as replication from './replication/excuses.ts';
import * as services from './services/excuses.ts';
import * as storage from './storage/excuses.ts';
import * as transactions from './transactions/excuses.ts';

const subjects = [
  delivery,
  replication,
  storage,
  quorum,
  controller,
  groups,
  transactions,
  admin,
  liveness,
  services,
];

/** By subject, then by name. */
export const excuses: readonly Excuse[] = subjects.flatMap((exports) =>
  Object.values<unknown>(exports)
    .filter(isExcuse)
    .sort((a, b) => (a.name < b.name ? -1 : 1)),
);

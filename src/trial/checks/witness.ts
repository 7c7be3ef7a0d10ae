/** Whether a violated property is one that clients can observe, or one of the nodes' internals. */

import * as services from '../../kafka-services/checks/properties.ts';
import { type PropertyName, propertyNames } from './registry.ts';

const ofClients: readonly PropertyName[] = [
  // Records.
  'consistent-read',
  'deleted-returns',
  'duplicate',
  'failed-read',
  'inconsistent-offsets',
  'lost-write',
  'nonmonotonic-poll',
  'nonmonotonic-send',
  'poll-skip',
  'read-as-sent',
  'record-order',
  'unseen',
  'producer-ids-differ',
  'time-look-up',
  // Groups.
  'close-returns',
  'commits-after-processing',
  'commits-in-order',
  'committed-offset-durable',
  'deleted-group-gone',
  'exclusive-ownership',
  'gives-up-committed',
  'group-converges',
  'group-keeps-consuming',
  'no-commit-past-read',
  'no-reprocessing-past-commit',
  'no-silent-zombie',
  'processed-at-least-once',
  'processed-once',
  'stalled-member-yields',
  // Transactions.
  'aborted-read',
  'exactly-once',
  'last-stable-offset-progresses',
  'precommitted-read',
  'torn-transaction',
  'transaction-retries-errors',
  'transactional-producer-progresses',
  'write-cycle',
  // Administration and availability.
  'admin-durable',
  'metadata-made-up',
  'tells-what-is',
  'availability-promised',
  'latency-promised',
  'prompt-when-calm',
  'sends-complete',
  'serves-when-calm',
  'serves-without',
];

/** Null for a property of a service or of the scenario, which is not one of the cluster. */
export function witnessOf(name: PropertyName): 'clients' | 'internal' | null {
  if (ofClients.includes(name)) return 'clients';
  const isOther =
    name === 'unhandled-exception' ||
    Object.values(services)
      .flat()
      .some((one) => one.name === name);
  return isOther || !propertyNames.includes(name) ? null : 'internal';
}

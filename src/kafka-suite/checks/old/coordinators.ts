/** Properties of what coordinators and their clients say to each other, judged as they say it. */

import { property } from '../../../harness/check/property.ts';
import { fromLostLog } from '../groups/properties.ts';

export const answersWhatIsKept = property({
  name: 'answers-what-is-kept',
  sentence:
    'a broker sent an assignment, acknowledged a transaction marker or acted on a ' +
    'coordinator record before it was replicated',
  risk: 'a member receives its assignment, or a marker is acknowledged',
  pledge: 'groups-stay',
  follows: fromLostLog,
  say: (c: { node: number; api: string; what: string }) =>
    `node ${c.node} responded to ${c.api} with success before ${c.what} was replicated`,
});

export const assignedAsJoined = property({
  name: 'assigned-as-joined',
  sentence: 'a generation started with a member that the group leader did not know about',
  risk: 'a group leader sends an assignment',
  say: (c: { group: string; generation: number; memberId: string }) =>
    `generation ${c.generation} of group ${c.group} includes ${c.memberId}, which the ` +
    'group leader did not know about',
});

export const claimsWhatItGot = property({
  name: 'claims-what-it-got',
  sentence: 'a member claimed partitions from a generation in which it received no assignment',
  risk: 'a member rejoins while it owns partitions',
  say: (c: { group: string; memberId: string; generation: number }) =>
    `${c.memberId} of group ${c.group} claimed partitions from generation ${c.generation}, ` +
    'whose assignment it never received',
});

export const fencesTheStale = property({
  name: 'fences-the-stale',
  sentence: 'a member was fenced for a stale epoch although it rejoined with epoch 0',
  risk: 'a known member rejoins with epoch 0',
  say: (c: { node: number; group: string; memberId: string }) =>
    `node ${c.node} fenced ${c.memberId}, which joined group ${c.group} with epoch 0`,
});

export const stableOffsets = property({
  name: 'stable-offsets',
  sentence: 'an offset was returned as stable while a pending transaction was about to change it',
  risk: 'stable offsets are requested for a partition with a transactional commit',
  say: (c: { group: string; partition: string; told: number; offset: number }) =>
    `group ${c.group} received offset ${c.told} of ${c.partition} as stable while a ` +
    `transaction was committing ${c.offset}`,
});

export const loadedAsWritten = property({
  name: 'loaded-as-written',
  headline: 'A coordinator loads different state than was written',
  sentence:
    'a coordinator loaded a group record with different contents than its predecessor wrote',
  risk: 'a coordinator loads a record that another coordinator wrote',
  pledge: 'committed-stays',
  follows: fromLostLog,
  say: (c: { partition: string; node: number; offset: number; written: string; loaded: string }) =>
    `node ${c.node} loads ${c.loaded} from offset ${c.offset} of ${c.partition}, where ` +
    `${c.written} was written`,
});

export const transactionGoesOn = property({
  name: 'transaction-goes-on',
  headline: 'A transaction makes an illegal state transition',
  sentence:
    'a transactional id made an illegal state transition, lost a partition before its ' +
    'markers were written, or had its epoch decrease',
  risk: 'a coordinator loads a transactional id',
  pledge: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; before: string; now: string }) =>
    `${c.transactionalId} went from ${c.before} to ${c.now}`,
});

export const completeWhenMarked = property({
  name: 'complete-when-marked',
  headline: 'A transaction ends without its marker',
  sentence: 'a coordinator completed a transaction before every partition had a replicated marker',
  risk: 'a transaction with partitions is completed',
  pledge: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; partition: string; producer: string }) =>
    `${c.transactionalId} is complete, but ${c.partition} has no marker for producer ` +
    `${c.producer}`,
});

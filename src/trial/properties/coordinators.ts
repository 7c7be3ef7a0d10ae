/** Properties of what coordinators and their clients say to each other, judged as they say it. */
import { fromLostLog } from './groups.ts';
import { property } from './property.ts';

export const answersWhatIsKept = property({
  name: 'answers-what-is-kept',
  sentence:
    'a member was told its assignment, a marker was acknowledged, or a coordinator went by a ' +
    'record, before that was replicated',
  risk: 'a member is told its assignment, or a marker is acknowledged',
  pledge: 'groups-stay',
  follows: fromLostLog,
  say: (c: { node: number; api: string; what: string }) =>
    `node ${c.node} answered ${c.api} with success, and its successor need not know of ${c.what}`,
});

export const assignedAsJoined = property({
  name: 'assigned-as-joined',
  sentence: 'a generation began with a member of which its leader had not been told',
  risk: 'a leader of a group has shared out',
  say: (c: { group: string; generation: number; memberId: string }) =>
    `generation ${c.generation} of group ${c.group} has ${c.memberId}, unknown to who assigned`,
});

export const claimsWhatItGot = property({
  name: 'claims-what-it-got',
  sentence: 'a member claimed partitions as of a generation in which it was given none',
  risk: 'a member joins again while it owns something',
  say: (c: { group: string; memberId: string; generation: number }) =>
    `${c.memberId} of group ${c.group} claimed what it owns as of generation ${c.generation}, ` +
    'whose assignment it never got',
});

export const fencesTheStale = property({
  name: 'fences-the-stale',
  sentence: 'a member was fenced for its epoch though it claimed none and joined anew',
  risk: 'a member that its group has known joins anew',
  say: (c: { node: number; group: string; memberId: string }) =>
    `node ${c.node} fenced ${c.memberId}, which joined group ${c.group} with epoch 0`,
});

export const stableOffsets = property({
  name: 'stable-offsets',
  sentence: 'an offset was told as stable, and a transaction that had set it before changed it',
  risk: 'stable offsets are asked for of which a transaction has set one',
  say: (c: { group: string; partition: string; told: number; offset: number }) =>
    `group ${c.group} was told offset ${c.told} of ${c.partition} as stable while a transaction ` +
    `was committing ${c.offset}`,
});

export const loadedAsWritten = property({
  name: 'loaded-as-written',
  headline: 'A coordinator loads something else than was written',
  sentence:
    'a coordinator read something else in a record of a group than its predecessor had written',
  risk: 'a coordinator loads a record that another has told of',
  pledge: 'committed-stays',
  follows: fromLostLog,
  say: (c: { partition: string; node: number; offset: number; written: string; loaded: string }) =>
    `node ${c.node} loads ${c.loaded} from offset ${c.offset} of ${c.partition}, where ` +
    `${c.written} was written`,
});

export const transactionGoesOn = property({
  name: 'transaction-goes-on',
  headline: 'A transaction skips a step, or goes back',
  sentence:
    'a transactional id came into a state that does not follow from the one before, lost a ' +
    'partition before its markers, or its epoch fell',
  risk: 'a coordinator loads a transactional id',
  pledge: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; before: string; now: string }) =>
    `${c.transactionalId} went from ${c.before} to ${c.now}`,
});

export const completeWhenMarked = property({
  name: 'complete-when-marked',
  headline: 'A transaction ends without its marker',
  sentence: 'a coordinator completed a transaction of which a partition had no replicated marker',
  risk: 'a transaction with partitions is completed',
  pledge: 'committed-stays',
  follows: fromLostLog,
  say: (c: { transactionalId: string; partition: string; producer: string }) =>
    `${c.transactionalId} is complete, and ${c.partition} has no marker of producer ${c.producer}`,
});

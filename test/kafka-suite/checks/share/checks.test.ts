import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { lagProblem } from '../../../../src/kafka-suite/checks/share/audit.ts';
import { obstaclesOf } from '../../../../src/kafka-suite/checks/share/progress.ts';
import { stored, Wire } from './wire.ts';

const excused = (property: string, excuse: string): string => `${property}: ${excuse}`;
const idle = (): Wire => new Wire();
const held = (): Wire => idle().fetch('q1', 0);
const accepted = (): Wire => held().acknowledge('q1', 0, 'accept');
const released = (): Wire => held().acknowledge('q1', 0, 'release');
const renewed = (): Wire => held().wait(800).acknowledge('q1', 0, 'renew');
const expired = (): Wire => held().wait(1_500).state('Write', stored(0, 0));
/** Its fetch gets a session error, with or without a later request that arrives meanwhile. */
function rejected(isOvertaken) {
  const wire = idle();
  const request = { topics: [], forgottenTopicsData: [], maxRecords: 1 };
  return wire.send('ShareFetch', 'q1', request, () => {
    if (isOvertaken) wire.fetch('q1');
    return { errorCode: errorCode.invalidShareSessionEpoch, responses: [] };
  });
}
const joined = (): Wire => idle().heartbeat(0, { memberEpoch: 2 });
const goesOn = (wire: Wire): Wire => wire.wait(400).fetch('q2', 1).acknowledge('q2', 1, 'accept');
const withFault = (wire: Wire): Wire => Object.assign(wire, { hasFault: true });
const latest = (): Wire => new Wire({ startsAtEnd: true }).fetch('q1', 1);
const [refused, unknown] = [errorCode.invalidRecordState, { errorCode: errorCode.unknownMemberId }];

const cases: [string, Wire, ...string[]][] = [
  ['an acceptance', accepted().state('Write', { startOffset: 1 })],
  ['an accepted record again', accepted().fetch('q2', 0, 2), 'completion-final'],
  [
    'the same from a new leader',
    accepted().failOver(stored(0, 2)).fetch('q2', 0, 2),
    'completion-final',
  ],
  [
    'the same from a deposed leader',
    idle().failOver().fetch('q1', 0).acknowledge('q1', 0, 'accept').at(1).fetch('q2', 0, 2),
    excused('completion-final', 'share-broker-deposed'),
  ],
  ['a second holder', held().fetch('q2', 0, 2).fetch('q1'), 'lock-exclusive'],
  [
    'the same at a new leader',
    held().failOver().fetch('q2', 0).at(1).fetch('q1'),
    excused('lock-exclusive', 'share-locks-not-stored'),
    excused('delivery-count', 'share-locks-not-stored'),
  ],
  ['a renewed lock', renewed().wait(800).fetch('q2', 0, 2).fetch('q1'), 'lock-exclusive'],
  ['its expiry', renewed().wait(1_000).fetch('q2', 0, 2).fetch('q1')],
  ['a release', released().fetch('q2', 0, 2).fetch('q1')],
  ['a count that stays', expired().fetch('q2', 0), 'delivery-count'],
  [
    'a count that a new leader loses',
    released().failOver(stored(0, 0)).fetch('q2', 0),
    'delivery-count',
    excused('delivery-count', 'share-locks-not-stored'),
  ],
  [
    'a count above the limit',
    expired().fetch('q2', 0, 2).fetch('q3', 0, 3).fetch('q4', 0, 4),
    'delivery-count',
  ],
  ['a count that jumps', idle().state('Write', stored(0, 0)).fetch('q2', 0, 2), 'delivery-count'],
  [
    'the same after a fetch without a response',
    idle().fetch('q1', null).state('Write', stored(0, 0)).fetch('q2', 0, 2),
    excused('delivery-count', 'share-delivery-unseen'),
  ],
  [
    'the same after a fetch that a later request has overtaken',
    rejected(true).state('Write', stored(0, 0)).fetch('q2', 0, 2),
    excused('delivery-count', 'share-delivery-unseen'),
  ],
  [
    'the same after a fetch that was rejected at once',
    rejected(false).state('Write', stored(0, 0)).fetch('q2', 0, 2),
    'delivery-count',
  ],
  ['a start offset past a record', held().state('Write', { startOffset: 1 }), 'nothing-skipped'],
  ['archiving below the limit', held().state('Write', stored(0, 4)), 'nothing-skipped'],
  [
    'archiving at the limit',
    new Wire({ deliveryLimit: 1 }).fetch('q1', 0).state('Write', stored(0, 4)),
  ],
  [
    'a second reset to latest',
    latest().failOver().state('Write', { startOffset: 2 }),
    excused('nothing-skipped', 'share-start-not-stored'),
  ],
  [
    'the same after a write',
    latest()
      .state('Write', { startOffset: 1 })
      .failOver({ startOffset: 1 })
      .state('Write', { startOffset: 2 }),
    'nothing-skipped',
  ],
  ['an uncommitted record', idle().fetch('q1', 10), 'delivers-log'],
  ['an aborted record', idle().fetch('q1', 3), 'reads-committed'],
  ['the same with read_uncommitted', new Wire({ readsCommitted: false }).fetch('q1', 3)],
  ['too many records in flight', held().fetch('q1', 5), 'within-limits'],
  ['as many as allowed', accepted().fetch('q1', 5)],
  [
    'too many in a response',
    idle().fetch('q1', 0, 1, { shareAcquireMode: 1, maxRecords: 0 }),
    'within-limits',
  ],
  ["another member's acceptance", held().acknowledge('q2', 0, 'accept'), 'holder-acknowledges'],
  ['a late acceptance', expired().acknowledge('q1', 0, 'accept'), 'holder-acknowledges'],
  ['its refusal', expired().acknowledge('q1', 0, 'accept', refused).fetch('q1')],
  [
    'the refusal of a holder',
    held().acknowledge('q1', 0, 'accept', refused).fetch('q1'),
    'holder-acknowledges',
  ],
  [
    'an acceptance without a write',
    held().acknowledge('q1', 0, 'accept', 0, false),
    'leader-stores',
  ],
  ['a leader that has not read', idle().at(2).fetch('q1', 0), 'leader-stores'],
  ['a lock that expires', goesOn(expired())],
  ['a lock that stays', goesOn(held().wait(1_000)), 'lock-ends'],
  [
    'the same under a fault',
    withFault(goesOn(held().wait(1_000))),
    excused('lock-ends', 'share-release-delayed'),
  ],
  [
    'a lock that outlasts its session',
    goesOn(held().fetch('q1', undefined, 1, { shareSessionEpoch: -1 })),
    'lock-ends',
  ],
  ['lost state', accepted().state('Read'), 'state-durable'],
  [
    'the same at a deposed coordinator',
    accepted().elect('__share_group_state-0', 2).state('Read'),
    excused('state-durable', 'share-broker-deposed'),
  ],
  ['state that nobody wrote', idle().state('Read', {}, stored(0, 2)), 'state-durable'],
  ['an uncommitted write', held().state('Write', stored(0, 0), {}, false), 'state-durable'],
  ['an old leader epoch', idle().failOver().state('Write', { leaderEpoch: 0 }), 'state-fenced'],
  ['an old state epoch', idle().state('Write', { stateEpoch: 0 }), 'state-fenced'],
  ['a wrong session epoch', held().fetch('q1', 1, 1, { shareSessionEpoch: 2 }), 'session-in-order'],
  ['a partition outside the session', idle().fetch('q1', 0, 1, { topics: [] }), 'session-in-order'],
  ['a wrong member epoch', joined().heartbeat(3, { memberEpoch: 3 }), 'membership'],
  ['an assignment without a subscription', idle().heartbeat(0, {}, ['other']), 'membership'],
  ['an early eviction', joined().wait(2_900).heartbeat(2, unknown), 'membership'],
  ['an eviction in time', joined().wait(3_000).heartbeat(2, unknown)],
  ['no eviction', joined().describe().wait(5_000).describe(), 'membership'],
  [
    'the same under a fault',
    withFault(joined().describe().wait(5_000).describe()),
    excused('membership', 'share-eviction-delayed'),
  ],
  [
    'the same before a commit',
    joined().describe().wait(3_000).append().wait(2_000).describe(),
    excused('membership', 'share-eviction-delayed'),
  ],
  [
    'the same with an older uncommitted record',
    joined().describe().append().wait(5_000).describe(),
    'membership',
  ],
  [
    'the same with a newer uncommitted record',
    joined().describe().wait(5_000).append().describe(),
    'membership',
  ],
  ['a member that has left', joined().heartbeat(-1, {}).describe(), 'membership'],
  ['other members in the same epoch', idle().describe().describe('q2'), 'membership'],
];

describe('the checks of share groups', () => {
  it.each(cases)('checks %s (%#)', (_, wire, ...expected) => {
    expect(wire.findings()).toEqual(expected);
  });

  it('wait for assignments, and for a released record', () => {
    const problems = ({ partition }: Wire): string[] =>
      obstaclesOf(partition.group, ['q1'], new Map([[partition, 1]])).map((one) => one.problem);
    expect(problems(accepted())).toEqual(['q1 has no partition', 'no member has it']);
    expect(problems(released().heartbeat(0, {}))).toEqual([
      'it is not complete after 1 deliveries',
    ]);
    expect(problems(accepted().heartbeat(0, {}))).toEqual([]);
  });

  it('bound the lag, which may count an aborted record and its marker', () => {
    const isRight = (lag: number): boolean =>
      !lagProblem(accepted().partition, { startOffset: 0, lag });
    expect([6, 7, 9, 10].filter(isRight)).toEqual([7, 9]);
  });
});

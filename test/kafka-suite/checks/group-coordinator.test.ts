/** What a coordinator promises its members. Sessions last 10 s, and rebalances 30 s. */
import { describe, expect, it } from 'vitest';
import {
  encodeAssignment,
  encodeSubscription,
} from '../../../src/kafka/client/group/consumer-protocol.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { expiredAge, GroupScene, parts, share } from './group-scenes.ts';

const { illegalGeneration, rebalanceInProgress, unknownMemberId } = errorCode;
const metadata = encodeSubscription({
  topics: ['orders'],
  userData: null,
  ownedPartitions: [],
  generation: -1,
  rack: null,
});

const instanceOf = (memberId: string): string | null => (memberId === 'static' ? 'i' : null);

class Classic extends GroupScene {
  /** `a` and `b` are in generation 1, and `a` owns orders-0. */
  constructor() {
    super({ commits: 'after' });
    this.loads([]).offset(1, { memberId: 'x' });
    this.rebalances(1, 'a', 'b');
  }

  joins(memberId: string) {
    const timeouts = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 30_000 };
    const protocols = [{ name: 'range', metadata }];
    const respond = this.receives('JoinGroup', {
      memberId,
      groupInstanceId: instanceOf(memberId),
      ...timeouts,
      protocolType: 'consumer',
      protocols,
    });
    return (generationId: number, ...all: string[]) => {
      const members = memberId === all[0] ? all.map((id) => ({ memberId: id })) : [];
      respond({ generationId, memberId, leader: all[0], members });
    };
  }

  rebalances(generationId: number, ...ids: string[]): this {
    for (const respond of ids.map((id) => this.joins(id))) respond(generationId, ...ids);
    const shares = ids.map((id, at) =>
      share(id, parts(at), { rebalanceTimeoutMs: 30_000, instanceId: instanceOf(id) }),
    );
    this.generation(generationId, 'range', ...shares);
    for (const [at, memberId] of ids.entries()) {
      const partitions = [{ topic: 'orders', partitions: [at] }];
      const assignment = encodeAssignment({ partitions, userData: null });
      this.receives('SyncGroup', { memberId, generationId })({ assignment });
    }
    return this;
  }

  beats(memberId: string, code = 0, generationId = 1): this {
    return this.receives('Heartbeat', { memberId, generationId })({ errorCode: code });
  }

  /** The members send a heartbeat every second. */
  lasts(seconds: number, ids: string[], code = 0): this {
    for (let second = 0; second < seconds; second++) {
      this.pass(1_000);
      for (const id of ids) this.beats(id, code);
    }
    return this;
  }

  /** The next message follows `ms` later. With 0 it belongs to the same event. */
  after(ms: number): this {
    return this.pass(ms - 1);
  }

  leave(memberId: string): this {
    return this.receives('LeaveGroup', { members: [{ memberId }] })();
  }
}

describe('no-early-eviction', () => {
  it('allows an eviction only after a whole session without a heartbeat', () => {
    const evicts = (seconds: number) =>
      new Classic()
        .lasts(15, ['a', 'b'])
        .lasts(seconds, ['b'])
        .beats('a', unknownMemberId)
        .broken();
    expect(evicts(10)).toEqual([]);
    expect(evicts(9)).toEqual(['no-early-eviction']);
  });

  it.each([
    [0, true],
    [3, false],
  ])('checks a removal written %i epochs before the load: %s', (epochs, isChecked) => {
    const scene = new Classic();
    // Every third epoch is on the same node.
    scene.leaderEpoch += 2;
    scene.loads([]).rebalances(2, 'a', 'b');
    scene.leaderEpoch -= epochs;
    scene.generation(3, 'range', share('b', parts(0, 1)));
    expect(scene.beats('b', 0, 3).broken().includes('no-early-eviction')).toBe(isChecked);
  });

  it('allows it after a whole rebalance timeout without a join', () => {
    const evicts = (seconds: number) =>
      new Classic().lasts(seconds, ['a', 'b'], rebalanceInProgress).rebalances(2, 'b').broken();
    expect(evicts(30)).toEqual([]);
    expect(evicts(29)).toEqual(['no-early-eviction']);
  });

  it('does not allow that for a static member', () => {
    const scene = new Classic().rebalances(2, 'a', 'b', 'static');
    scene.joins('a');
    for (let second = 0; second < 30; second++)
      for (const id of ['a', 'b', 'static']) scene.pass(334).beats(id, rebalanceInProgress, 2);
    expect(scene.rebalances(3, 'a', 'b').broken()).toEqual(['no-early-eviction']);
  });

  it('does not count a change of protocol, even if the next event is a rightful eviction', () => {
    const scene = new Classic();
    scene.generation(-1, 'range');
    for (const memberId of ['a', 'b'])
      scene.told({ kind: 'member-assigned', memberId, epoch: 1, assigned: [], revoking: [] });
    scene.pass(10_000).leaves('a');
    expect(scene.beats('b').broken()).toEqual([]);
  });

  it('does not let a wrong eviction excuse a second owner', () => {
    const twoOwners = (silentMs: number): string[] => {
      const scene = new Classic();
      scene.owns(scene.stay('m1'), 'a');
      scene.pass(silentMs).rebalances(2, 'b').owns(scene.stay('m2'), 'b');
      return scene.outcome();
    };
    expect(twoOwners(10_000)).toEqual(['member-removed']);
    expect(twoOwners(5_000)).toEqual(['exclusive-ownership', 'no-early-eviction']);
  });
});

describe('evicted-in-time', () => {
  it('fails if the generation of a silent member goes on', () => {
    expect(new Classic().lasts(9, ['b']).broken()).toEqual([]);
    expect(new Classic().lasts(14, ['b']).broken()).toEqual(['evicted-in-time']);
  });

  it('lets a coordinator that resumes handle requests before its timers', () => {
    expect(new Classic().pass(60_000).beats('b').beats('b').beats('b').broken()).toEqual([]);
  });

  it('does not count the time for which the coordinator was paused', () => {
    const overdue = () => new Classic().pass(60_000).beats('b');
    expect(overdue().pause(5_000).beats('b').outcome()).toEqual(['process-held-up']);
    expect(overdue().pass(5_000).beats('b').outcome()).toEqual(['evicted-in-time']);
  });

  it('skips a response only if the coordinator has loaded the group since its request', () => {
    const skips = (meanwhile) => {
      const scene = new Classic();
      const respond = scene.receives('Heartbeat', { memberId: 'a', generationId: 1 });
      meanwhile(scene);
      return scene.checks.skipsIn(respond);
    };
    expect(skips((scene) => scene.loads([]).loads([]).loads([]))).toEqual(['coordinator-reloaded']);
    expect(skips(() => {})).toEqual([]);
  });

  it('ignores a coordinator that accepts heartbeats while it loads', () => {
    expect(new Classic().unloads().lasts(14, ['b']).broken()).toEqual([]);
  });
});

it('stale-member-rejected: an old generation, and a member that has left', () => {
  const rebalanced = () => new Classic().rebalances(2, 'a', 'b');
  expect(rebalanced().beats('a', illegalGeneration).broken()).toEqual([]);
  expect(rebalanced().beats('a').broken()).toEqual(['stale-member-rejected']);
  const commits = (code: number) =>
    new Classic().leave('a').commitRequest(3, { memberId: 'a', generation: 1 }, code).broken();
  expect(commits(unknownMemberId)).toEqual([]);
  expect(commits(0)).toEqual(['stale-member-rejected']);
});

it('no-false-fencing: the current generation is rejected', () => {
  expect(new Classic().beats('a', illegalGeneration).broken()).toEqual(['no-false-fencing']);
});

it('no-false-fencing: excused only while a KIP-848 heartbeat may have converted the group', () => {
  const after = (then: (respond, scene: Classic) => unknown): string[] => {
    const scene = new Classic();
    const terms = {
      instanceId: null,
      rebalanceTimeoutMs: 30_000,
      subscribedTopicNames: ['orders'],
    };
    then(
      scene.receives('ConsumerGroupHeartbeat', { memberId: 'c', memberEpoch: 0, ...terms }),
      scene,
    );
    return [...scene.beats('a', illegalGeneration).broken(), ...scene.checks.rules];
  };
  const timedOut = { errorCode: errorCode.coordinatorNotAvailable };
  expect(after(() => {})).toEqual(['conversion-uncommitted']);
  expect(after((respond) => respond(timedOut))).toEqual(['conversion-uncommitted']);
  expect(after((respond) => respond({ errorCode: errorCode.groupIdNotFound }))).toEqual([
    'no-false-fencing',
  ]);
  const commits = (_, scene) => scene.commitRequest(3, { memberId: 'a', generation: 1 });
  expect(after(commits)).toEqual(['no-false-fencing']);
});

it.each([
  ['ConsumerGroupHeartbeat', errorCode.fencedMemberEpoch],
  ['TxnOffsetCommit', errorCode.staleMemberEpoch],
  ['TxnOffsetCommit', illegalGeneration],
] as const)(
  'no-false-fencing: only its own unanswered heartbeat excuses %s, code %i',
  (api, code) => {
    const after = (unanswered: string): string[] => {
      const scene = new Classic();
      const terms = {
        instanceId: null,
        rebalanceTimeoutMs: 30_000,
        subscribedTopicNames: ['orders'],
      };
      const beat = (memberId, memberEpoch) =>
        scene.receives('ConsumerGroupHeartbeat', { memberId, memberEpoch, ...terms });
      for (const memberId of ['c', 'd'])
        beat(memberId, 0)({ memberId, memberEpoch: 2, assignment: null });
      beat(unanswered, 2);
      if (api === 'ConsumerGroupHeartbeat') beat('c', 2)({ errorCode: code });
      else {
        const respond = scene.receives(api, { memberId: 'c', generationId: 2, topics: [] });
        respond({ topics: [{ partitions: [{ errorCode: code }] }] });
      }
      return [
        ...scene.broken().filter((name) => name === 'no-false-fencing'),
        ...scene.checks.rules,
      ];
    };
    expect([after('c'), after('d')]).toEqual([['heartbeat-unanswered'], ['no-false-fencing']]);
  },
);

it('rebalance-starts: the others hear that a member has left', () => {
  expect(new Classic().leave('a').beats('b', rebalanceInProgress).broken()).toEqual([]);
  expect(new Classic().leave('a').beats('b').broken()).toEqual(['rebalance-starts']);
});

it('no-needless-rebalance: only after a join, a leave or a timeout', () => {
  const stable = () => new Classic().rebalances(2, 'a', 'b');
  const told = (scene: Classic) => scene.beats('b', rebalanceInProgress, 2).broken();
  expect(told(stable())).toEqual(['no-needless-rebalance']);
  expect(told(stable().pass(10_000))).toEqual([]);
  const joined = stable();
  joined.joins('c');
  expect(told(joined)).toEqual([]);
  const converted = stable();
  converted.receives('ConsumerGroupHeartbeat', {
    memberId: 'c',
    memberEpoch: 0,
    rebalanceTimeoutMs: 1,
    subscribedTopicNames: [],
  });
  expect(told(converted)).toEqual([]);
});

it('stale-member-rejected: a commit between the join and the assignment', () => {
  const commits = (isOvertaken: boolean): string[] => {
    const scene = new Classic();
    for (const respond of [scene.joins('a'), scene.joins('b')]) respond(2, 'a', 'b');
    if (isOvertaken) scene.joins('c');
    return scene.commitRequest(3, { memberId: 'a', generation: 2 }).broken();
  };
  expect([commits(false), commits(true)]).toEqual([['stale-member-rejected'], []]);
});

describe('rebalance-ends', () => {
  it('when a member has joined again before the response to its earlier JoinGroup', () => {
    const scene = new Classic();
    const earlier = [scene.joins('a'), scene.joins('b')];
    const later = [scene.joins('a')];
    for (const respond of earlier) respond(2, 'a', 'b');
    later.push(scene.pass(1_000).joins('b'));
    scene.pass(5_000);
    for (const respond of later) respond(3, 'a', 'b');
    expect(scene.broken()).toContain('rebalance-ends');
  });

  it('when all members have joined', () => {
    const endsAfter = (ms: number): string[] => {
      const scene = new Classic();
      const responders = [scene.joins('a'), scene.pass(5_000).joins('b')];
      scene.pass(ms);
      for (const respond of responders) respond(2, 'a', 'b');
      return scene.broken();
    };
    expect([endsAfter(0), endsAfter(2_000)]).toEqual([[], ['rebalance-ends']]);
  });

  it('when the last missing member leaves, even if another joins later', () => {
    const endsAfter = (ms: number): string[] => {
      const scene = new Classic();
      const first = scene.joins('a');
      scene.pass(3_000).leave('b').after(ms);
      if (ms > 0) scene.joins('c');
      first(2, 'a');
      return scene.broken();
    };
    expect([endsAfter(0), endsAfter(2_000)]).toEqual([[], ['rebalance-ends']]);
  });

  it('when the only member leaves while a new one waits', () => {
    const endsAfter = (ms: number): string[] => {
      const scene = new Classic().rebalances(2, 'a');
      const respond = scene.joins('c');
      scene.leave('a').after(ms);
      respond(3, 'c');
      return scene.broken().filter((name) => name === 'rebalance-ends');
    };
    expect([endsAfter(0), endsAfter(10)]).toEqual([[], ['rebalance-ends']]);
  });

  it('for a member that waits for an assignment, when its leader leaves', () => {
    const endsAfter = (ms: number, code: number): string[] => {
      const scene = new Classic();
      for (const respond of [scene.joins('a'), scene.joins('b')]) respond(2, 'a', 'b');
      const respond = scene.receives('SyncGroup', { memberId: 'b', generationId: 2 });
      scene.leave('a').after(ms);
      return respond({ errorCode: code }).broken();
    };
    expect(endsAfter(0, rebalanceInProgress)).toEqual([]);
    expect(endsAfter(2_000, rebalanceInProgress)).toEqual(['rebalance-ends']);
  });

  it('but may wait for an id that was handed out and not used', () => {
    const scene = new Classic();
    const asked = {
      memberId: '',
      sessionTimeoutMs: 1_000,
      rebalanceTimeoutMs: 1_000,
      protocols: [],
    };
    scene.receives(
      'JoinGroup',
      asked,
    )({ errorCode: errorCode.memberIdRequired, memberId: 'c', members: [] });
    const responders = [scene.joins('a'), scene.joins('b')];
    scene.pass(3_000);
    for (const respond of responders) respond(2, 'a', 'b');
    expect(scene.broken()).toEqual([]);
  });

  it('for a member that waits for an assignment, when the next rebalance starts', () => {
    const waits = (code: number): string[] => {
      const scene = new Classic();
      scene.receives('SyncGroup', { memberId: 'a', generationId: 1 });
      return scene.lasts(4, ['b'], code).broken();
    };
    expect([waits(0), waits(rebalanceInProgress)]).toEqual([[], ['rebalance-ends']]);
  });

  it('after its timeout', () => {
    const waits = (seconds: number): string[] => {
      const scene = new Classic();
      scene.joins('a');
      return scene.lasts(seconds, ['b'], rebalanceInProgress).broken();
    };
    expect([waits(30), waits(45)]).toEqual([[], ['rebalance-ends']]);
  });
});

it('generation-keeps-assignment: a static member returns', () => {
  const returnsWith = (assigned: string[]): string[] => {
    const scene = new GroupScene();
    scene.generation(1, 'range', share('old', parts(0), { instanceId: 'i' }));
    scene.generation(1, 'range', share('new', assigned, { instanceId: 'i' }));
    return scene.broken();
  };
  expect([returnsWith(parts(0)), returnsWith([])]).toEqual([[], ['generation-keeps-assignment']]);
});

it('offset-expires-due: a group that had members ages from when it became empty', () => {
  const expires = (hadMembers: boolean): string[] => {
    const scene = new GroupScene();
    if (hadMembers) scene.generation(2, 'range');
    const age = { ...expiredAge, group: 'simple', emptySince: 9_000 };
    scene.told({ ...scene.offsetTold(-1), removal: { why: 'expired', age } } as never);
    return scene.broken();
  };
  expect([expires(false), expires(true)]).toEqual([[], ['offset-expires-due']]);
});

it('live-group-protected: no reset or expiry while a member is alive', () => {
  expect(new Classic().commitRequest(9).broken()).toEqual(['live-group-protected']);
  expect(new Classic().leave('a').leave('b').commitRequest(9).broken()).toEqual([]);
  const scene = new Classic();
  scene.told({ ...scene.offsetTold(-1), removal: { why: 'expired', age: expiredAge } } as never);
  expect(scene.broken()).toEqual(['live-group-protected']);
});

it.each(['asked', 'topic-deleted'])('offset-removed-for-cause: %s, but not so', (why) => {
  const scene = new GroupScene();
  scene.told({ ...scene.offsetTold(-1), removal: { why } } as never);
  expect(scene.broken()).toEqual(['offset-removed-for-cause']);
});

it('fetch-returns-committed: the newest offset, with its leader epoch', () => {
  const committed = () => new GroupScene().loads([]).commitRequest(2).commitRequest(5);
  const wrong = ['fetch-returns-committed'];
  expect(committed().returns(5).broken()).toEqual([]);
  expect(committed().returns(2).broken()).toEqual(wrong);
  expect(committed().returns(5, 2, { committedLeaderEpoch: 4 }).broken()).toEqual(wrong);
});

it('only-owner-commits: the generation is current, but the partition is not its own', () => {
  const by = (memberId: string) =>
    new Classic().commitRequest(3, { memberId, generation: 1 }).broken();
  expect([by('a'), by('b')]).toEqual([[], ['only-owner-commits']]);
});

it('commits-in-order: a later commit is acknowledged first', () => {
  const scene = new GroupScene();
  const { groups } = scene.history;
  const stay = scene.stay('m1');
  const offsets = [{ partition: 'orders-0', offset: 1 }];
  const signature = { memberId: 'a', epoch: 1 };
  const first = groups.invokeCommit({ stay: stay.id, invokedUs: 0, signature, offsets });
  scene.commits(stay, 2);
  scene.offset(1);
  groups.complete(first, 'ok', scene.nowUs);
  expect(scene.broken()).toEqual(['commits-in-order']);
});

it('commits-after-processing: a commit between the poll and the end of its processing', () => {
  const commits = (when: 'during' | 'after'): string[] => {
    const scene = new GroupScene({ commits: 'auto' });
    scene.records(2);
    const stay = scene.stay('m1');
    scene.reads(stay, 0, 1);
    if (when === 'during') scene.commits(stay, 2);
    const done = { stay: stay.id, partition: 'orders-0', offsets: [0, 1] };
    scene.history.groups.process({ ...done, atUs: scene.pass(5).nowUs });
    if (when === 'after') scene.commits(stay, 2);
    return scene.broken();
  };
  expect([commits('during'), commits('after')]).toEqual([['commits-after-processing'], []]);
});

it('rejoin-rebalances: the leader gets a new generation, and a follower need not', () => {
  const rejoins = (memberId: string): string[] => {
    const scene = new Classic();
    scene.joins(memberId)(1, 'a', 'b');
    return scene.broken();
  };
  expect(rejoins('b')).toEqual([]);
  expect(rejoins('a')).toEqual(['rejoin-rebalances']);
});

it('rebalance-starts: a group that was deleted uses its generation numbers again', () => {
  const scene = new Classic().leave('a').leave('b');
  scene.generation(-1, 'range');
  expect(scene.rebalances(1, 'c').beats('c').broken()).toEqual([]);
});

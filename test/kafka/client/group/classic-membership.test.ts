import { describe, expect, it } from 'vitest';
import { assignors } from '../../../../src/kafka/client/group/assign/assignors.ts';
import {
  decodeAssignment,
  encodeAssignment,
  encodeSubscription,
} from '../../../../src/kafka/client/group/consumer-protocol.ts';
import { leadershipOf } from '../../../../src/kafka/client/group/member/leading.ts';
import { clientRules } from '../../../../src/kafka/client/rules.ts';
import type { ClassicInput } from '../../../../src/kafka/group/classic/contract.ts';
import { ClassicGroup } from '../../../../src/kafka/group/classic/group.ts';
import { kafkaClassicRules } from '../../../../src/kafka/group/classic/rules.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { wrongRulesOf } from '../../../kafka-suite/bugs/wrong-rules-of.ts';
import { Lab, subscriptionOf } from './classic-lab.ts';
import { textOf } from './scripted-world.ts';

describe('a classic member', () => {
  it('gets its id, joins, syncs, is told, and shows itself', () => {
    const lab = new Lab();
    lab.subscribe('t');
    lab.script.answer('JoinGroup', { errorCode: errorCode.memberIdRequired, memberId: 'm1' });
    expect(lab.script.waiting('JoinGroup').body.memberId).toBe('m1');
    lab.joined();
    lab.synced(0, 1);
    expect(lab.script.take()).toEqual([
      'send JoinGroup',
      'send JoinGroup',
      'send SyncGroup',
      'assign t0 t1',
    ]);
    lab.script.done();
    expect(lab.member.identity).toEqual({ memberId: 'm1', epoch: 1, instanceId: null });
    lab.heartbeat(0);
    lab.heartbeat(0);
    expect(lab.script.take()).toEqual(['send Heartbeat', 'send Heartbeat']);
  });

  it('eager: gives up all before it joins again', () => {
    const { script, member } = new Lab().stable(0, 1);
    script.pass(3);
    script.refuse('Heartbeat', errorCode.rebalanceInProgress);
    expect(script.take()).toEqual(['send Heartbeat', 'revoke t0 t1']);
    expect(textOf(member.owned)).toBe('t0 t1');
    script.done();
    expect(script.take()).toEqual(['send JoinGroup']);
    expect(member.owned).toEqual([]);
  });

  it('sticky: says what it had when it joins again, though it has given it up', () => {
    const lab = new Lab('sticky').stable(0, 1);
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.script.done();
    expect(lab.subscription.ownedPartitions).toEqual([]);
    expect(assignors.sticky.claimOf(lab.subscription)).toEqual({
      owned: [
        { topic: 't', partition: 0 },
        { topic: 't', partition: 1 },
      ],
      generation: 1,
    });
  });

  it('cooperative: keeps what it owns, gives up what is taken, and joins again', () => {
    const lab = new Lab('cooperative-sticky').stable(0, 1);
    lab.heartbeat(errorCode.rebalanceInProgress);
    expect(lab.script.take()).toEqual(['send Heartbeat', 'send JoinGroup']);
    expect(lab.subscription.ownedPartitions).toEqual([{ topic: 't', partitions: [0, 1] }]);
    lab.joined();
    lab.synced(1, 2);
    expect(lab.script.take()).toEqual(['send SyncGroup', 'revoke t0']);
    lab.script.done();
    expect(lab.script.take()).toEqual(['assign t2']);
    lab.script.done();
    expect(lab.script.take()).toEqual(['send JoinGroup']);
    expect(lab.subscription).toMatchObject({
      ownedPartitions: [{ topic: 't', partitions: [1, 2] }],
      generation: 2,
    });
  });

  it('owns by the generation that gave it partitions, not by one that it has only joined', () => {
    const lab = new Lab('cooperative-sticky').stable(0, 1);
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.joined();
    expect([lab.member.identity.epoch, lab.member.assignedEpoch]).toEqual([2, 1]);
    lab.synced(0, 1);
    expect(lab.member.assignedEpoch).toBe(2);
  });

  it('after a missed sync says to own what it owned in the generation it got (KAFKA-13419)', () => {
    const claims = (wrong: boolean): number => {
      const rules = wrong
        ? { ...clientRules, claimedGeneration: ({ joined }: { joined: number }) => joined }
        : clientRules;
      const lab = new Lab('cooperative-sticky', { rules }).stable(0, 1);
      lab.heartbeat(errorCode.rebalanceInProgress);
      lab.joined();
      lab.script.refuse('SyncGroup', errorCode.rebalanceInProgress);
      return lab.subscription.generation;
    };
    expect(claims(false)).toBe(1);
    expect(claims(true)).toBe(2);
  });

  it('as leader waits for metadata, shares out, and joins again when partitions are added', () => {
    const lab = new Lab();
    lab.subscribe('t');
    const members = ['m1', 'm2'].map((memberId) => ({
      memberId,
      groupInstanceId: null,
      metadata: subscriptionOf('t', ...(memberId === 'm2' ? ['u'] : [])),
    }));
    lab.joined({ leader: 'm1', members });
    expect(lab.script.take()).toEqual(['send JoinGroup']);
    lab.script.counts.set('u', 1);
    lab.member.metadataChanged();
    const { assignments } = lab.script.waiting('SyncGroup').body as {
      assignments: { memberId: string; assignment: Uint8Array }[];
    };
    expect(
      assignments.map((each) => [each.memberId, decodeAssignment(each.assignment).partitions]),
    ).toEqual([
      ['m1', [{ topic: 't', partitions: [0, 1] }]],
      [
        'm2',
        [
          { topic: 't', partitions: [2, 3] },
          { topic: 'u', partitions: [0] },
        ],
      ],
    ]);
    lab.synced(0, 1);
    lab.script.done();
    lab.script.take();
    lab.script.counts.set('u', 2);
    lab.member.metadataChanged();
    expect(lab.script.take()).toEqual(['revoke t0 t1']);
  });

  it('as leader joins again for partitions that came while its assignment was on its way', () => {
    const lab = new Lab();
    lab.subscribe('t');
    const members = [{ memberId: 'm1', groupInstanceId: null, metadata: subscriptionOf('t') }];
    lab.joined({ leader: 'm1', members });
    lab.script.counts.set('t', 5);
    lab.member.metadataChanged();
    lab.synced(0, 1, 2, 3);
    lab.script.done();
    expect(lab.script.take()).toContain('revoke t0 t1 t2 t3');
  });

  it('as leader goes on with the others where one speaks nonsense', () => {
    const lab = new Lab();
    lab.subscribe('t');
    const members = [
      { memberId: 'm1', groupInstanceId: null, metadata: subscriptionOf('t') },
      { memberId: 'm2', groupInstanceId: null, metadata: new Uint8Array([1, 2, 3]) },
    ];
    lab.joined({ leader: 'm1', members });
    const { assignments } = lab.script.waiting('SyncGroup').body as {
      assignments: { assignment: Uint8Array }[];
    };
    expect(assignments.map((each) => decodeAssignment(each.assignment).partitions.length)).toEqual([
      1, 0,
    ]);
  });

  it.each([
    [errorCode.unknownMemberId, ''],
    [errorCode.illegalGeneration, 'm1'],
  ])('loses all at error %i and joins as %s', (code, memberId) => {
    const lab = new Lab('cooperative-sticky').stable(0, 1);
    lab.heartbeat(code);
    expect(lab.script.take()).toEqual(['send Heartbeat', 'lose t0 t1', 'send JoinGroup']);
    expect(lab.script.waiting('JoinGroup').body.memberId).toBe(memberId);
    expect(lab.subscription.ownedPartitions).toEqual([]);
  });

  it('takes itself for lost when it has not heard for its session, before anything else', () => {
    const lab = new Lab('cooperative-sticky').stable(0);
    lab.script.pass(6);
    lab.script.take();
    lab.script.pass(38.9);
    expect(lab.member.owned).toHaveLength(1);
    lab.script.pass(0.2);
    expect(lab.script.take()).toEqual(['coordinator lost', 'lose t0', 'send JoinGroup']);
  });

  it('counts its session from when the answered heartbeat was sent', () => {
    const lostAfter = (rules: Partial<typeof clientRules>): number => {
      const lab = new Lab('range', { rules: { ...clientRules, ...rules } }).stable(0);
      // Sent at 3 s, answered at 13 s, and no other.
      lab.script.pass(13);
      lab.script.refuse('Heartbeat', 0);
      for (let at = 13; ; at++) {
        if (lab.script.take().includes('lose t0')) return at;
        lab.script.pass(1);
      }
    };
    expect(lostAfter({})).toBe(48);
    expect(lostAfter(wrongRulesOf('session-from-answer', 'client'))).toBe(58);
  });

  it('cooperative: shows itself while its join waits, and is lost when nobody hears it', () => {
    const lab = new Lab('cooperative-sticky').stable(0);
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.script.take();
    for (let i = 0; i < 20; i++) lab.heartbeat(errorCode.rebalanceInProgress);
    expect(lab.member.owned).toHaveLength(1);
    lab.script.take();
    lab.script.pass(48);
    expect(lab.script.take()).toContain('lose t0');
  });

  it('joins anew when what it joins by does not answer its heartbeats any more', () => {
    const lab = new Lab();
    lab.subscribe('t');
    lab.script.answer('JoinGroup', { errorCode: errorCode.memberIdRequired, memberId: 'm1' });
    lab.heartbeat(errorCode.illegalGeneration);
    lab.script.pass(3);
    lab.script.take();
    lab.script.answer('Heartbeat', null);
    lab.script.pass(0.1);
    expect(lab.script.take()).toEqual(['coordinator lost', 'send JoinGroup']);
    expect(lab.script.waiting('JoinGroup').body.memberId).toBe('m1');
  });

  it('leaves no member behind whom nobody is, when its heartbeat overtakes its first join', () => {
    const lab = new Lab();
    const group = new ClassicGroup({
      groupId: 'g',
      settings: {
        minSessionTimeoutMs: 6000,
        maxSessionTimeoutMs: 60_000,
        initialRebalanceDelayMs: 3000,
        maxSize: 10,
      },
      rules: kafkaClassicRules,
      newUuid: () => 'uuid',
    });
    /** The coordinator gets a request now, and answers it if it can. */
    const arrives = (input: ClassicInput): number => {
      let code = -1;
      for (const effect of group.step(input, { us: lab.script.nowUs, wallMs: 0 }))
        if (effect.kind === 'answer') code = effect.answer.errorCode;
      return code;
    };
    const join = (memberId: string): ClassicInput => ({
      kind: 'join',
      request: {
        memberId,
        instanceId: null,
        clientId: 'm',
        clientHost: '/h',
        sessionTimeoutMs: 45_000,
        rebalanceTimeoutMs: 300_000,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: subscriptionOf('t') }],
        reason: null,
        knowsMemberIdRequired: true,
        maySkipAssignment: true,
      },
      respond: () => {},
    });
    lab.subscribe('t');
    const memberId = 'm-uuid';
    lab.script.answer('JoinGroup', { errorCode: arrives(join('')), memberId });
    lab.script.pass(3);
    const claim = { memberId, instanceId: null, generation: -1 };
    const code = arrives({ kind: 'heartbeat', request: claim, respond: () => {} });
    lab.script.take();
    lab.script.refuse('Heartbeat', code);
    expect(lab.script.take()).toEqual(['send LeaveGroup', 'send JoinGroup']);
    const members = [{ memberId, instanceId: null, reason: null }];
    arrives({ kind: 'leave', members, respond: () => {} });
    expect(arrives(join(memberId))).toBe(errorCode.unknownMemberId);
    expect(group.memberCount).toBe(0);
  });

  it('as a leader that came back it only watches over its topics', () => {
    const lab = new Lab('range', { instanceId: 'i' });
    lab.subscribe('t');
    lab.script.counts.set('t', 1);
    const members = [{ memberId: 'm1', groupInstanceId: 'i', metadata: subscriptionOf('t') }];
    lab.joined({ leader: 'm1', members, skipAssignment: true });
    expect(lab.script.waiting('SyncGroup').body.assignments).toEqual([]);
    lab.synced(0);
    lab.script.done();
    lab.shared(0);
    lab.script.take();
    lab.script.counts.set('t', 5);
    lab.member.metadataChanged();
    expect(lab.script.take()).toEqual(['revoke t0']);
  });

  it('as a leader that came back it shares out what was added while it was away', () => {
    const lab = new Lab('range', { instanceId: 'i' });
    lab.subscribe('t');
    lab.script.counts.set('t', 3);
    const members = [{ memberId: 'm1', groupInstanceId: 'i', metadata: subscriptionOf('t') }];
    lab.joined({ leader: 'm1', members, skipAssignment: true });
    lab.synced(0, 1);
    lab.script.done();
    lab.script.take();
    lab.shared(0, 1);
    expect(lab.script.take()).toEqual(['revoke t0 t1']);
  });

  it('is not put off by the old generation while its join is out', () => {
    const lab = new Lab('cooperative-sticky').stable(0);
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.heartbeat(errorCode.illegalGeneration);
    expect(lab.member.owned).toHaveLength(1);
  });

  it('leaves when the application does not poll, and joins when it does again (KIP-62)', () => {
    const lab = new Lab('range', { maxPollIntervalUs: 10_000_000 }).stable(0);
    lab.heartbeat(0);
    lab.heartbeat(0);
    lab.heartbeat(0);
    lab.script.take();
    lab.script.pass(2);
    expect(lab.script.take()).toEqual(['send LeaveGroup', 'lose t0']);
    lab.script.pass(100);
    expect(lab.script.take()).toEqual([]);
    lab.member.polled();
    expect(lab.script.take()).toEqual(['send JoinGroup']);
  });

  it('does not leave while the application waits for records', () => {
    const lab = new Lab('range', { maxPollIntervalUs: 10_000_000 }).stable(0);
    lab.member.waits(true);
    for (let i = 0; i < 10; i++) lab.heartbeat(0);
    expect(lab.script.take().every((line) => line === 'send Heartbeat')).toBe(true);
  });

  it('static: never leaves; when not polled it falls silent until its session ends', () => {
    const settings = { instanceId: 'i', maxPollIntervalUs: 10_000_000 };
    const lab = new Lab('range', settings).stable(0);
    for (let i = 0; i < 3; i++) lab.heartbeat(0);
    lab.script.take();
    lab.script.pass(40);
    expect(lab.script.take()).toEqual([]);
    lab.script.pass(20);
    expect(lab.script.take()).toEqual(['coordinator lost', 'lose t0']);
    let gone = false;
    lab.member.leave(() => {
      gone = true;
    });
    expect(gone).toBe(true);
    expect(lab.script.take()).toEqual([]);
  });

  it('leaves after it has given up, also when nobody answers', () => {
    const lab = new Lab().stable(0, 1);
    let gone = 0;
    lab.member.leave(() => gone++);
    expect(lab.script.take()).toEqual(['revoke t0 t1']);
    lab.script.done();
    expect(lab.script.take()).toEqual(['send LeaveGroup']);
    lab.script.answer('LeaveGroup', null);
    expect(gone).toBe(1);
    lab.script.pass(1000);
    expect(lab.script.take()).toEqual([]);
  });

  it('looks for another coordinator after a failure and joins again, keeping what it owns', () => {
    const lab = new Lab('cooperative-sticky').stable(0);
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.script.take();
    lab.script.refuse('JoinGroup', errorCode.notCoordinator);
    lab.script.pass(0.1);
    expect(lab.script.take()).toEqual(['coordinator lost', 'send JoinGroup']);
    expect(lab.subscription.ownedPartitions).toHaveLength(1);
  });

  it('ends where the group refuses it for good', () => {
    const lab = new Lab().stable(0);
    lab.heartbeat(errorCode.fencedInstanceId);
    expect(lab.script.take()).toEqual([
      'send Heartbeat',
      'lose t0',
      'fail the group refuses this member (FENCED_INSTANCE_ID)',
    ]);
    lab.script.pass(1000);
    expect(lab.script.take()).toEqual([]);
  });

  it('gives up what it does not want any more, and then joins for the rest', () => {
    const lab = new Lab('cooperative-sticky').stable(0, 1);
    lab.subscribe('u');
    expect(lab.script.take()).toEqual(['revoke t0 t1']);
    lab.script.done();
    expect(lab.script.take()).toEqual(['send JoinGroup']);
    expect(lab.subscription.topics).toEqual(['u']);
  });

  it('a listener that returns after the member was lost changes nothing', () => {
    const lab = new Lab().stable(0);
    lab.heartbeat(errorCode.rebalanceInProgress);
    const { script, member } = lab;
    expect(script.take()).toEqual(['send Heartbeat', 'revoke t0']);
    script.pass(50);
    expect(script.take()).toContain('lose t0');
    expect(member.owned).toEqual([]);
    expect(() => script.done()).toThrow();
  });
});

describe('what a classic member says', () => {
  it('names it in each request, and lets only joins and syncs take their time', () => {
    const lab = new Lab('range', { instanceId: 'i', rack: 'r' }, 'roundrobin');
    const who = { groupId: 'g', groupInstanceId: 'i', memberId: 'm1', generationId: 1 };
    const options = { timeoutUs: 305_000_000, mayWait: true };
    lab.subscribe('u', 't');
    expect(lab.subscription).toMatchObject({ topics: ['t', 'u'], generation: -1, rack: 'r' });
    expect(lab.script.waiting('JoinGroup')).toMatchObject({
      body: { sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 300_000, groupInstanceId: 'i' },
      options,
    });
    lab.joined({ protocolName: 'roundrobin' });
    const body = { ...who, protocolType: 'consumer', protocolName: 'roundrobin', assignments: [] };
    expect(lab.script.waiting('SyncGroup')).toMatchObject({ body, options });
    lab.script.pass(3);
    const heartbeat = lab.script.waiting('Heartbeat');
    expect([heartbeat.body, heartbeat.options]).toEqual([who, { timeoutUs: 15_000_000 }]);
  });

  it('is that it owns nothing, if only one of its assignors is eager', () => {
    const lab = new Lab('cooperative-sticky', {}, 'range').stable(0);
    lab.heartbeat(errorCode.rebalanceInProgress);
    expect(lab.script.take()).toEqual(['send Heartbeat', 'revoke t0']);
  });

  it.each([
    [['u', 't'], []],
    [['t', 'v'], ['send JoinGroup']],
    [['t', 'u', 'v'], ['send JoinGroup']],
  ])('of t and u when it subscribes to %j, during its join or later, is %j', (topics, acts) => {
    for (const isJoining of [true, false]) {
      const lab = new Lab('cooperative-sticky');
      lab.subscribe('t', 'u');
      if (isJoining) for (const each of [['w'], topics]) lab.subscribe(...each);
      lab.joined();
      lab.synced(0);
      if (!isJoining) lab.subscribe(...topics);
      expect(lab.script.upon(() => lab.script.done())).toEqual(acts);
    }
  });
});

describe('a classic leader', () => {
  it('waits half a session for a topic, and shares it out anew only once it is there', () => {
    const lab = new Lab();
    const { script, member } = lab;
    lab.subscribe('t');
    lab.leads(['t', 'u']);
    expect(script.upon(() => script.pass(22.25))).toEqual(['send Heartbeat']);
    expect(script.upon(() => script.pass(0.25))).toEqual(['send SyncGroup']);
    lab.synced(0);
    expect(script.upon(() => script.done())).toEqual([]);
    script.counts.set('u', 1);
    expect(script.upon(() => member.metadataChanged())).toEqual(['revoke t0']);
  });

  const share = (...partitions: number[]) => ({
    memberAssignment: encodeAssignment({
      partitions: [{ topic: 't', partitions }],
      userData: null,
    }),
  });
  const whole = [share(0), { memberAssignment: new Uint8Array() }, share(1, 2, 3)];

  it.each([
    ['stays where the shares add up', { groups: [{ members: whole }] }, []],
    ['joins again where it is told of no group', { groups: [] }, ['revoke t0']],
    [
      'joins again where it cannot read a share',
      { groups: [{ members: [{ memberAssignment: Uint8Array.of(0, 0, 9) }] }] },
      ['revoke t0'],
    ],
    ['joins again where it is told nothing', null, ['revoke t0']],
  ])('that came back %s', (_, answer, acts) => {
    const lab = new Lab('range', { instanceId: 'i' });
    lab.subscribe('t');
    lab.leads();
    lab.synced(0);
    lab.script.done();
    expect(lab.script.waiting('DescribeGroups').body.groups).toEqual(['g']);
    expect(lab.script.upon(() => lab.script.answer('DescribeGroups', answer))).toEqual(acts);
  });

  it.each([
    ['i', [true, true], 1],
    ['i', [false, true], 0],
    [null, [true], 0],
  ])(
    'of instance %s, leading in %j, asks %i times what was shared out',
    (instanceId, leads, asks) => {
      const lab = new Lab('cooperative-sticky', { instanceId });
      lab.script.returnsAtOnce = true;
      lab.subscribe('t');
      for (const isLeader of leads) {
        if (isLeader) lab.leads();
        else lab.joined();
        lab.synced(0);
        lab.heartbeat(errorCode.rebalanceInProgress);
      }
      expect(lab.script.sent.filter(({ api }) => api === 'DescribeGroups')).toHaveLength(asks);
    },
  );

  it.each(['before', 'after'])('that has become a follower drops shares told %s that', (when) => {
    const lab = new Lab('cooperative-sticky', { instanceId: 'i' });
    lab.script.returnsAtOnce = true;
    lab.subscribe('t');
    lab.leads();
    lab.synced(0);
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.script.take();
    lab.script.counts.set('t', 5);
    if (when === 'before') lab.shared(0);
    lab.joined();
    lab.synced(0);
    if (when === 'after') lab.shared(0);
    expect(lab.script.take()).toEqual(['send SyncGroup', 'assign –']);
  });

  it('shares nothing out for a generation that it has given up', () => {
    const lab = new Lab();
    lab.subscribe('t');
    lab.leads(['u']);
    lab.heartbeat(errorCode.illegalGeneration);
    lab.script.counts.set('u', 1);
    expect(lab.script.upon(() => lab.member.metadataChanged())).toEqual([]);
  });

  it('tells its assignor who each member is and what it claims, and hides no bug of it', () => {
    const ownedPartitions = [{ topic: 't', partitions: [1] }];
    const claim = { topics: ['t', 'u'], ownedPartitions, generation: 4 };
    const metadata = [
      subscriptionOf('t'),
      encodeSubscription({ ...claim, userData: null, rack: null }),
    ];
    const members = metadata.map((metadata, at) => ({
      memberId: `m${at}`,
      groupInstanceId: `i${at}`,
      metadata,
    }));
    const group = {
      generationId: 5,
      protocolType: null,
      protocolName: null,
      leader: 'm0',
      members,
    };
    const answer = {
      ...group,
      throttleTimeMs: 0,
      errorCode: 0,
      memberId: 'm0',
      skipAssignment: false,
    };
    const assignor = assignors['cooperative-sticky'];
    expect(leadershipOf(assignor, answer)).toEqual({
      assignor,
      topics: ['t', 'u'],
      members: [
        { memberId: 'm0', instanceId: 'i0', topics: ['t'], owned: [], generation: -1 },
        {
          memberId: 'm1',
          instanceId: 'i1',
          topics: ['t', 'u'],
          owned: [{ topic: 't', partition: 1 }],
          generation: 4,
        },
      ],
    });
    const claimOf = () => expect.unreachable('a bug');
    expect(() => leadershipOf({ ...assignor, claimOf }, answer)).toThrow('a bug');
  });
});

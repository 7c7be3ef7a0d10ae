import { describe, expect, it } from 'vitest';
import { ConsumerMembership } from '../../../../src/kafka/client/group/member/consumer-membership.ts';
import { newMemberId } from '../../../../src/kafka/client/group/member/member-id.ts';
import type { MemberSettings } from '../../../../src/kafka/client/group/member/membership.ts';
import { clientRules } from '../../../../src/kafka/client/rules.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { wrongRulesOf } from '../../../kafka-suite/bugs/wrong-rules-of.ts';
import { memberSettings, ScriptedWorld, textOf } from './scripted-world.ts';

const api = 'ConsumerGroupHeartbeat';
const send = `send ${api}`;
const topics = { topics: ['t'], pattern: null };

class Lab {
  readonly script = new ScriptedWorld();
  readonly member: ConsumerMembership;
  epoch = 0;

  constructor(settings: Partial<MemberSettings> = {}) {
    this.script.names.set('T', 't');
    const all = { ...memberSettings, ...settings };
    this.member = new ConsumerMembership(all, 'uniform', this.script.world);
    this.script.wake = () => this.member.wake();
  }

  get body() {
    return this.script.waiting(api).body;
  }

  /** The coordinator's answer, with an assignment of topic `T` and perhaps others. */
  answer(assignment?: readonly number[] | Record<string, number[]>): void {
    const topics = Array.isArray(assignment) ? { T: assignment } : assignment;
    const topicPartitions = Object.entries(topics ?? {}).map(([topicId, partitions]) => ({
      topicId,
      partitions,
    }));
    this.script.answer(api, {
      errorCode: 0,
      memberId: null,
      memberEpoch: this.epoch,
      heartbeatIntervalMs: 5000,
      assignment: assignment === undefined ? null : { topicPartitions },
    });
  }

  stable(...partitions: number[]): this {
    this.member.subscribe({ topics: ['t'], pattern: null });
    this.epoch = 1;
    this.answer(partitions);
    this.script.done();
    this.answer();
    this.script.take();
    return this;
  }

  /** The next regular heartbeat is answered with this. */
  beat(assignment?: readonly number[] | Record<string, number[]>): void {
    this.script.pass(5);
    this.answer(assignment);
  }
}

describe('a member of KIP-848', () => {
  it('joins at epoch 0 with all it has to say, and is told what it gets', () => {
    const lab = new Lab();
    lab.member.subscribe({ topics: ['t'], pattern: null });
    expect(lab.body).toMatchObject({
      memberId: 'id1',
      memberEpoch: 0,
      rebalanceTimeoutMs: 300_000,
      subscribedTopicNames: ['t'],
      serverAssignor: 'uniform',
      topicPartitions: [],
    });
    lab.epoch = 1;
    lab.answer([0, 1]);
    expect(lab.script.take()).toEqual([`send ${api}`, 'assign t0 t1', `send ${api}`]);
    expect(lab.member.identity).toEqual({ memberId: 'id1', epoch: 1, instanceId: null });
  });

  it('needs version 1 for a pattern, and fails if the coordinator lacks it', () => {
    const lab = new Lab();
    const errors = [];
    lab.script.world.fail = (error) => errors.push(error.message);
    lab.member.subscribe({ topics: [], pattern: 't.*' });
    const [{ options, onAnswer }] = lab.script.sent;
    expect(options.minVersion).toBe(1);
    onAnswer(null, 'unsupported-version');
    expect(errors).toEqual([expect.stringContaining('has no subscriptions by pattern')]);
  });

  it('says what it owns once it is told, and then nothing but that it lives', () => {
    const lab = new Lab();
    lab.member.subscribe({ topics: ['t'], pattern: null });
    lab.epoch = 1;
    lab.answer([0, 1]);
    expect(lab.body.topicPartitions).toEqual([{ topicId: 'T', partitions: [0, 1] }]);
    lab.answer();
    lab.script.pass(5);
    expect(lab.body).toMatchObject({
      memberEpoch: 1,
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      serverAssignor: null,
      topicPartitions: null,
    });
  });

  it('keeps its own interval if that of the coordinator would end its session', () => {
    const lab = new Lab({ sessionTimeoutUs: 4_000_000, heartbeatIntervalUs: 1_000_000 }).stable(0);
    for (let second = 0; second < 6; second++) {
      lab.script.pass(1);
      lab.answer();
    }
    expect(lab.member.owned).toHaveLength(1);
  });

  it('asks for its assignment in each heartbeat once one may be taken up late', () => {
    const lab = new Lab().stable(0);
    lab.script.pass(5);
    lab.script.answer(api, null);
    lab.beat([0]);
    lab.script.pass(5);
    expect(lab.body).toMatchObject({
      rebalanceTimeoutMs: 300_000,
      subscribedTopicNames: ['t'],
      topicPartitions: [{ topicId: 'T', partitions: [0] }],
    });
  });

  it('gives up first, reports that, and then takes', () => {
    const lab = new Lab().stable(0, 1);
    lab.epoch = 2;
    lab.beat([1, 2]);
    expect(lab.script.take()).toEqual([`send ${api}`, 'revoke t0']);
    lab.script.done();
    expect(lab.script.take()).toEqual(['assign t2', `send ${api}`]);
    expect(lab.body).toMatchObject({
      memberEpoch: 2,
      topicPartitions: [{ topicId: 'T', partitions: [1, 2] }],
    });
  });

  it('reports nothing as given up while the application is being told', () => {
    const lab = new Lab().stable(0, 1);
    lab.beat([1]);
    lab.script.pass(5);
    expect(lab.body.topicPartitions).toBeNull();
    expect(textOf(lab.member.owned)).toBe('t0 t1');
  });

  it('waits for the name of a topic and gives up nothing for that (KAFKA-16198)', () => {
    const acts = (wrong: boolean): string[] => {
      const rules = wrong
        ? { ...clientRules, ...wrongRulesOf('KAFKA-16198', 'client') }
        : clientRules;
      const lab = new Lab({ rules }).stable(0, 1);
      lab.beat({ T: [0, 1], U: [0] });
      const lines = lab.script.take();
      if (wrong) return lines;
      lab.script.names.set('U', 'u');
      lab.member.metadataChanged();
      return [...lines, ...lab.script.take()];
    };
    expect(acts(false)).toEqual([`send ${api}`, 'assign u0', `send ${api}`]);
    expect(acts(true)).toEqual([`send ${api}`, 'revoke t0 t1']);
  });

  it('keeps what it owns of a topic that metadata does not know any more', () => {
    const lab = new Lab().stable(0, 1);
    lab.script.names.clear();
    lab.beat([0]);
    expect(lab.script.take()).toEqual([`send ${api}`, 'revoke t1']);
  });

  it.each([errorCode.fencedMemberEpoch, errorCode.unknownMemberId])(
    'fenced by %i it loses all and joins at epoch 0 under its name',
    (code) => {
      const lab = new Lab().stable(0, 1);
      lab.script.pass(5);
      lab.script.refuse(api, code);
      expect(lab.script.take()).toEqual([`send ${api}`, 'lose t0 t1', `send ${api}`]);
      expect(lab.body).toMatchObject({
        memberId: 'id1',
        memberEpoch: 0,
        subscribedTopicNames: ['t'],
        topicPartitions: [],
      });
    },
  );

  it('fenced it joins at epoch 0, not at the one that was fenced (KAFKA-19233)', () => {
    const joinsAt = (rules: Partial<typeof clientRules>): unknown => {
      const lab = new Lab({ rules: { ...clientRules, ...rules } }).stable(0);
      lab.script.pass(5);
      lab.script.refuse(api, errorCode.fencedMemberEpoch);
      return lab.body.memberEpoch;
    };
    expect(joinsAt({})).toBe(0);
    expect(joinsAt({ epochAfterFencing: (epoch) => epoch })).toBe(1);
  });

  it('fenced by a commit it loses all too', () => {
    const lab = new Lab().stable(0);
    lab.member.commitRefused(lab.member.identity, errorCode.fencedMemberEpoch);
    expect(lab.script.take()).toEqual(['lose t0', `send ${api}`]);
  });

  it('says all again after an answer that did not come', () => {
    const lab = new Lab().stable(0);
    lab.script.pass(5);
    lab.script.answer(api, null);
    lab.script.pass(0.1);
    expect(lab.script.take()).toEqual([`send ${api}`, 'coordinator lost', `send ${api}`]);
    expect(lab.body).toMatchObject({
      memberEpoch: 1,
      subscribedTopicNames: ['t'],
      topicPartitions: [{ topicId: 'T', partitions: [0] }],
    });
  });

  it('takes itself for lost when it has not heard for its session', () => {
    const lab = new Lab().stable(0);
    lab.script.pass(46);
    expect(lab.script.take()).toEqual([
      `send ${api}`,
      'coordinator lost',
      'lose t0',
      `send ${api}`,
    ]);
    expect(lab.body.memberEpoch).toBe(0);
  });

  it.each([
    [null, -1],
    ['i', -2],
  ])('instance %s leaves with epoch %i after it has given up', (instanceId, memberEpoch) => {
    const lab = new Lab({ instanceId }).stable(0);
    let gone = false;
    lab.member.leave(() => {
      gone = true;
    });
    expect(lab.script.take()).toEqual(['revoke t0']);
    lab.script.done();
    expect(lab.body).toMatchObject({ memberEpoch, instanceId });
    lab.script.answer(api, null);
    expect(gone).toBe(true);
  });

  it('leaves also while its join is under way', () => {
    const lab = new Lab();
    lab.member.subscribe({ topics: ['t'], pattern: null });
    lab.member.leave(() => {});
    expect(lab.body.memberEpoch).toBe(-1);
  });

  it('takes nothing while it leaves, and then joins as one who never was a member', () => {
    const lab = new Lab().stable(0);
    lab.beat([0, 1]);
    expect(lab.script.take()).toContain('assign t1');
    lab.member.subscribe(null);
    lab.script.done();
    expect(lab.script.take()).toEqual(['revoke t0 t1']);
    lab.script.done();
    expect(lab.body.memberEpoch).toBe(-1);
    lab.script.take();
    lab.member.subscribe({ topics: ['t'], pattern: null });
    expect(lab.script.take()).toEqual([]);
    expect(lab.member.owned).toEqual([]);
    lab.script.answer(api, { errorCode: 0 });
    expect(lab.body).toMatchObject({ memberEpoch: 0, topicPartitions: [] });
  });

  it('leaves when the application does not poll, and joins when it does again', () => {
    const lab = new Lab({ maxPollIntervalUs: 7_000_000 }).stable(0);
    lab.beat();
    lab.script.take();
    lab.script.pass(3);
    expect(lab.script.take()).toEqual([`send ${api}`, 'lose t0']);
    lab.script.pass(100);
    expect(lab.script.take()).toEqual([]);
    lab.member.polled();
    expect(lab.body.memberEpoch).toBe(0);
  });

  it('hands a pattern to the coordinator', () => {
    const lab = new Lab();
    lab.member.subscribe({ topics: [], pattern: 'a.*' });
    expect(lab.body).toMatchObject({ subscribedTopicNames: [], subscribedTopicRegex: 'a.*' });
  });

  it('tells a new subscription at once, and the same one not again', () => {
    const lab = new Lab().stable(0);
    lab.member.subscribe({ topics: ['t'], pattern: null });
    expect(lab.script.take()).toEqual([]);
    lab.member.subscribe({ topics: ['u'], pattern: null });
    expect(lab.body).toMatchObject({ subscribedTopicNames: ['u'], topicPartitions: null });
  });

  it('waits for its former life to be forgotten, and ends where it is refused for good', () => {
    const lab = new Lab({ instanceId: 'i' });
    lab.member.subscribe({ topics: ['t'], pattern: null });
    lab.script.refuse(api, errorCode.unreleasedInstanceId);
    lab.script.pass(0.1);
    lab.script.refuse(api, errorCode.groupAuthorizationFailed);
    expect(lab.script.take()).toEqual([
      `send ${api}`,
      `send ${api}`,
      'fail the group refuses this member (GROUP_AUTHORIZATION_FAILED)',
    ]);
  });
});

describe('the heartbeats of KIP-848', () => {
  it('come as often as the coordinator last said, counted from when one was sent', () => {
    const lab = new Lab({ rack: 'r' }).stable(0);
    const { script } = lab;
    script.pass(6);
    expect(script.waiting(api).options).toEqual({ timeoutUs: 15_000_000, minVersion: 0 });
    expect(lab.body).toMatchObject({ rackId: null, subscribedTopicRegex: null });
    const answer = { errorCode: 0, memberId: 'x', memberEpoch: 7, assignment: null };
    script.answer(api, { ...answer, heartbeatIntervalMs: 0 });
    expect(script.upon(() => script.pass(3.75))).toEqual([]);
    expect(script.upon(() => script.pass(0.25))).toEqual([send]);
    expect(lab.body).toMatchObject({ memberId: 'x', memberEpoch: 7 });
    expect(lab.member.assignedEpoch).toBe(7);
  });

  it('withdraw in a join the pattern that the coordinator may still have', () => {
    const lab = new Lab();
    lab.member.subscribe({ ...topics, pattern: 'a.*' });
    lab.member.subscribe(topics);
    lab.script.answer(api, { errorCode: errorCode.fencedMemberEpoch });
    expect(lab.body).toMatchObject({ memberEpoch: 0, subscribedTopicRegex: '' });
    const successor = new Lab({ instanceId: 'i' });
    successor.member.subscribe(topics);
    expect(successor.body).toMatchObject({ memberEpoch: 0, subscribedTopicRegex: '' });
  });

  it('withdraw a pattern by an empty one, which a first join does not need', () => {
    const lab = new Lab({ rack: 'r' });
    lab.member.subscribe(topics);
    expect(lab.body).toMatchObject({ rackId: 'r', subscribedTopicRegex: null });
    expect([lab.member.identity.epoch, lab.member.assignedEpoch]).toEqual([-1, -1]);
    for (const pattern of ['a.*', null]) {
      lab.answer();
      lab.member.subscribe({ ...topics, pattern });
      expect(lab.body.subscribedTopicRegex).toBe(pattern ?? '');
    }
  });

  it.each([
    ['notCoordinator', ['coordinator lost']],
    ['requestTimedOut', []],
  ] as const)('refused with %s say all once more, after a pause', (code, acts) => {
    const lab = new Lab().stable(0);
    const { script } = lab;
    for (const refusals of [2, 1]) {
      script.pass(5);
      expect(lab.body.topicPartitions).toBeNull();
      for (let i = 0; i < refusals; i++) {
        expect(script.upon(() => script.refuse(api, errorCode[code]))).toEqual(acts);
        expect(script.upon(() => script.pass(0.1))).toEqual([send]);
        expect(lab.body).toMatchObject({ memberEpoch: 1, rebalanceTimeoutMs: 300_000 });
      }
      lab.answer();
    }
    expect(script.backoffs).toEqual([1, 2, 1]);
  });

  it.each(['fencedMemberEpoch', 'unreleasedInstanceId'] as const)(
    'pause where the join after a fencing meets with %s',
    (code) => {
      const { script } = new Lab().stable(0);
      script.pass(5);
      script.refuse(api, errorCode.fencedMemberEpoch);
      expect(script.upon(() => script.refuse(api, errorCode[code]))).toEqual([]);
      expect(script.upon(() => script.pass(0.1))).toEqual([send]);
    },
  );

  it('end for good where the coordinator does not know them', () => {
    const { script, member } = new Lab().stable(0);
    script.pass(5);
    expect(script.upon(() => script.answer(api, null, 'unsupported-version'))).toEqual([
      'lose t0',
      'fail the coordinator has no groups of KIP-848 (UNSUPPORTED_VERSION)',
    ]);
    member.subscribe({ topics: ['u'], pattern: null });
    script.pass(1000);
    member.leave(() => script.lines.push('gone'));
    expect(script.take()).toEqual(['gone']);
  });

  it('have to be answered before anything new is taken', () => {
    const lab = new Lab().stable(0);
    const { script, member } = lab;
    lab.beat({ T: [0], U: [0], A: [1, 0] });
    script.pass(5);
    script.names.set('U', 'u').set('A', 'a');
    expect(script.upon(() => member.metadataChanged())).toEqual([]);
    expect(script.upon(() => script.refuse(api, errorCode.requestTimedOut))).toEqual([]);
    script.pass(0.1);
    expect(script.upon(() => lab.answer())).toEqual(['assign u0 a1 a0', send]);
    expect(textOf(member.owned)).toBe('a0 a1 t0 u0');
  });

  it('are not put off by a commit of another, by a stale epoch, or by one while it joins', () => {
    const { script, member } = new Lab().stable(0);
    const { identity } = member;
    member.commitRefused({ ...identity, memberId: 'other' }, errorCode.unknownMemberId);
    member.commitRefused(identity, errorCode.staleMemberEpoch);
    expect(script.take()).toEqual([]);
    const fence = () => member.commitRefused(identity, errorCode.unknownMemberId);
    expect([script.upon(fence), script.upon(fence)]).toEqual([['lose t0', send], []]);
  });

  it('end one poll interval after the application subscribed, or last waited', () => {
    const lab = new Lab({ maxPollIntervalUs: 2_000_000 });
    const { script, member } = lab;
    script.pass(10);
    lab.stable(0).member.waits(true);
    script.pass(4);
    member.waits(false);
    script.pass(1);
    member.subscribe({ topics: ['t', 'u'], pattern: null });
    expect(script.take()).toEqual([send]);
    expect(script.upon(() => script.pass(1))).toEqual([send, 'lose t0']);
    expect(lab.body).toEqual({ groupId: 'g', memberId: 'id1', memberEpoch: -1, instanceId: null });
  });

  it('are none where it leaves before it joined, and one where it leaves as a member', () => {
    const lab = new Lab();
    const { script, member } = lab;
    const leave = () => member.leave(() => script.lines.push('gone'));
    expect(script.upon(leave)).toEqual(['gone']);
    member.subscribe(topics);
    lab.answer([]);
    expect([script.upon(leave), script.upon(leave)]).toEqual([[send], []]);
    expect(script.upon(() => script.answer(api, null))).toEqual(['gone', 'gone']);
  });
});

describe('the next life of a member of KIP-848', () => {
  it('is not let go on by a listener of the former, and takes only what it is assigned', () => {
    const lab = new Lab().stable(0, 1);
    const { script, member } = lab;
    lab.beat([1]);
    member.commitRefused(member.identity, errorCode.fencedMemberEpoch);
    expect(script.upon(() => lab.answer())).toEqual([]);
    lab.beat([0]);
    expect([script.upon(script.overtaken[0]!), textOf(member.owned)]).toEqual([[], 't0']);
  });

  it.each([
    ['refused', { errorCode: errorCode.unknownMemberId }, null],
    ['not answered', null, ['t']],
  ])('goes on where a heartbeat of the former is %s, and then says %j', (_, answer, names) => {
    const lab = new Lab().stable(0);
    const { script, member } = lab;
    script.pass(5);
    member.commitRefused(member.identity, errorCode.fencedMemberEpoch);
    lab.answer([]);
    expect(script.upon(() => script.answer(api, answer))).toEqual([]);
    script.pass(5);
    expect(lab.body).toMatchObject({ memberEpoch: 1, subscribedTopicNames: names });
  });

  it('is not begun by the answer to a join that it has taken back', () => {
    const lab = new Lab();
    const { script, member } = lab;
    member.subscribe(topics);
    member.leave(() => script.lines.push('gone'));
    expect(script.waiting(api).options).toEqual({ timeoutUs: 30_000_000 });
    expect(script.upon(() => script.answer(api, null))).toEqual(['gone']);
    expect([script.upon(() => lab.answer([0])), member.identity.epoch]).toEqual([[], -1]);
  });

  it('begins when the listener of the loss has returned, with what that has asked for', () => {
    const lab = new Lab().stable(0);
    lab.script.onLost = () => lab.member.subscribe({ topics: ['u'], pattern: null });
    lab.script.pass(45);
    expect(lab.body).toMatchObject({ memberEpoch: 0, subscribedTopicNames: ['u'] });
  });

  it.each([
    ['fencedMemberEpoch', [0]],
    ['groupAuthorizationFailed', []],
  ] as const)('after %s begins with the epochs %j, whoever wakes it', (code, epochs) => {
    const { script, member } = new Lab().stable(0);
    script.onLost = () => member.wake();
    script.pass(5);
    script.refuse(api, errorCode[code]);
    expect(script.sent.map(({ body }) => body.memberEpoch)).toEqual(epochs);
  });

  it('has a session from when its join was sent, and none before', () => {
    const lab = new Lab();
    const { script, member } = lab;
    member.subscribe(topics);
    expect(script.upon(() => script.pass(40))).toEqual([]);
    lab.answer([]);
    expect(script.upon(() => script.pass(4.75))).toEqual([]);
    expect(script.upon(() => script.pass(0.25))).toEqual(['coordinator lost', send]);
    expect(script.upon(() => script.pass(1000))).toEqual([]);
  });

  it('begins as soon as the application waits, and lasts while it polls', () => {
    const lab = new Lab({ maxPollIntervalUs: 2_000_000 }).stable(0);
    const { script, member } = lab;
    script.pass(1.5);
    member.polled();
    expect(script.upon(() => script.pass(1.75))).toEqual([]);
    expect(script.upon(() => script.pass(0.25))).toEqual([send, 'lose t0']);
    expect(script.upon(() => member.waits(true))).toEqual([send]);
  });
});

describe('an assignment of KIP-848', () => {
  it('is taken as far as its names are known, and reported by topic', () => {
    const lab = new Lab().stable(0);
    const { script, member } = lab;
    script.returnsAtOnce = true;
    expect(script.upon(() => lab.beat({ T: [0, 1], U: [0] }))).toEqual([send, 'assign t1', send]);
    lab.answer();
    script.names.set('U', 'u');
    expect(script.upon(() => member.metadataChanged())).toEqual(['assign u0', send]);
    expect(lab.body.topicPartitions).toEqual([
      { topicId: 'T', partitions: [0, 1] },
      { topicId: 'U', partitions: [0] },
    ]);
  });

  it('of a topic that was made anew is another, though its name is the same', () => {
    const lab = new Lab().stable(0);
    lab.script.names.set('U', 't');
    lab.beat({ U: [0] });
    lab.script.done();
    expect(lab.script.take()).toEqual([send, 'revoke t0', 'assign t0', send]);
  });
});

it.each([
  [0x00, '00000000 0000 4000 8000 000000000000'],
  [0xff, 'ffffffff ffff 4fff bfff ffffffffffff'],
])('a member names itself by a uuid of version 4: of bytes %i it is %s', (byte, hex) => {
  const id = newMemberId({ next: () => 0, int: (bound) => byte % bound });
  expect(id).toBe(Buffer.from(hex.replaceAll(' ', ''), 'hex').toString('base64url'));
});

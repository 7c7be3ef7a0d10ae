import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { Lab } from './classic-lab.ts';
import { textOf } from './scripted-world.ts';

const join = 'send JoinGroup';
const beat = 'send Heartbeat';
const refused = 'fail the group refuses this member (FENCED_INSTANCE_ID)';

/** It owns t0, and at 3 s it has heard of a rebalance and joins again. */
function rejoining(): Lab {
  const lab = new Lab('cooperative-sticky').stable(0);
  lab.heartbeat(errorCode.rebalanceInProgress);
  return lab;
}

describe.each(['JoinGroup', 'SyncGroup'])('a classic member whose %s', (api) => {
  function asking(): Lab {
    const lab = rejoining();
    if (api === 'SyncGroup') lab.joined();
    return lab;
  }

  it.each([
    ['rebalanceInProgress', [join], []],
    ['requestTimedOut', ['coordinator lost'], [join]],
    ['illegalGeneration', ['lose t0', join], []],
    ['fencedInstanceId', ['lose t0', refused], []],
  ] as const)('meets with %s does %j, and after a pause %j', (code, atOnce, later) => {
    const { script } = asking();
    expect(script.upon(() => script.refuse(api, errorCode[code]))).toEqual(atOnce);
    expect(script.upon(() => script.pass(0.1))).toEqual(later);
  });

  it.each([
    ['no-answer', ['coordinator lost']],
    ['unsupported-version', ['lose t0', expect.stringMatching(/^fail .*UNSUPPORTED_VERSION/)]],
  ] as const)('fails with %s does %j', (failure, acts) => {
    const { script } = asking();
    expect(script.upon(() => script.answer(api, null, failure))).toEqual(acts);
  });

  it('waits at a coordinator that is gone gives it up, and does not hear its answer', () => {
    const lab = asking();
    const { script } = lab;
    lab.heartbeat(errorCode.notCoordinator);
    expect(script.upon(() => script.refuse(api, errorCode.fencedInstanceId))).toEqual([]);
    expect(script.upon(() => script.pass(0.1))).toEqual([join]);
  });

  it('is answered late counts its session from when it was sent', () => {
    const lab = rejoining();
    const { script } = lab;
    script.pass(1);
    if (api === 'SyncGroup') lab.joined();
    else script.refuse('JoinGroup', errorCode.rebalanceInProgress);
    script.pass(10);
    if (api === 'SyncGroup') lab.synced(0);
    else lab.joined();
    expect(script.upon(() => script.pass(34.75))).toEqual([]);
    expect(script.upon(() => script.pass(0.25))).toEqual(['coordinator lost', 'lose t0', join]);
  });
});

describe('a classic member', () => {
  it.each([
    ['rebalanceInProgress', [join], []],
    ['illegalGeneration', ['lose t0', join], []],
    ['unknownMemberId', ['lose t0', join], ['lose t0', join]],
    ['fencedInstanceId', ['lose t0', refused], []],
  ] as const)('whose commit meets with %s does %j, while it joins %j', (name, stable, joining) => {
    const acts = [new Lab('cooperative-sticky').stable(0), rejoining()].map(
      ({ script, member }) => {
        const refuse = (other: object) =>
          script.upon(() =>
            member.commitRefused({ ...member.identity, ...other }, errorCode[name]),
          );
        expect([refuse({ memberId: 'm0' }), refuse({ epoch: 0 })]).toEqual([[], []]);
        return refuse({});
      },
    );
    expect(acts).toEqual([stable, joining]);
  });

  it.each([
    ['notCoordinator', ['coordinator lost']],
    ['requestTimedOut', []],
  ] as const)('whose heartbeat meets with %s stays, and beats on in its time', (code, acts) => {
    const lab = new Lab().stable(0);
    lab.heartbeat(errorCode[code]);
    lab.script.pass(2.75);
    expect(lab.script.take()).toEqual([beat, ...acts]);
    expect(lab.script.upon(() => lab.script.pass(0.25))).toEqual([beat]);
  });

  it.each([
    ['a former generation', 'illegalGeneration', 'm1'],
    ['a former id', 'rebalanceInProgress', 'm2'],
  ] as const)('does not heed what is answered to a heartbeat of %s', (_, code, memberId) => {
    const lab = rejoining();
    const { script } = lab;
    script.pass(3);
    lab.joined({ memberId });
    lab.synced(0);
    script.done();
    expect(script.upon(() => script.refuse('Heartbeat', errorCode[code]))).toEqual([]);
  });

  it('beats on once a heartbeat of its former id is answered', () => {
    const lab = new Lab().stable(0);
    const { script, member } = lab;
    member.waits(true);
    script.pass(3);
    member.commitRefused(member.identity, errorCode.unknownMemberId);
    lab.joined({ memberId: 'm2' });
    lab.synced(0);
    script.done();
    script.refuse('Heartbeat', errorCode.unknownMemberId);
    expect(script.upon(() => script.pass(3))).toEqual([beat]);
  });

  it.each([false, true])('that owns nothing has a session once it is let in (synced: %s)', (is) => {
    const lab = new Lab();
    const { script } = lab;
    lab.subscribe('t');
    expect(script.upon(() => script.pass(100))).toEqual([]);
    lab.joined();
    if (is) lab.synced();
    if (is) script.done();
    expect(script.upon(() => script.pass(2.75))).toEqual([]);
    expect(script.upon(() => script.pass(42))).toEqual([beat]);
    expect(script.upon(() => script.pass(0.25))).toEqual(['coordinator lost', join]);
    expect(script.waiting('JoinGroup').body.memberId).toBe('m1');
  });

  it('ends for good where it cannot read its assignment, and can only leave then', () => {
    const lab = rejoining();
    const { script, member } = lab;
    lab.joined();
    const answer = { errorCode: 0, assignment: new Uint8Array([0, 0, 9]) };
    const acts = script.upon(() => script.answer('SyncGroup', answer));
    expect(acts).toEqual(['lose t0', expect.stringContaining('assignment cannot be read')]);
    lab.subscribe('u');
    member.leave(() => script.lines.push('gone'));
    lab.subscribe('v');
    expect([script.take(), member.identity.memberId]).toEqual([['gone'], '']);
  });

  it('leaves once and in silence, and joins as a stranger if it subscribes meanwhile', () => {
    const lab = new Lab().stable();
    const { script, member } = lab;
    script.pass(3);
    member.leave(() => script.lines.push('gone'));
    expect(script.waiting('LeaveGroup').body.members).toEqual([
      { memberId: 'm1', groupInstanceId: null },
    ]);
    script.take();
    script.refuse('Heartbeat', errorCode.fencedInstanceId);
    member.polled();
    lab.subscribe('t');
    script.pass(10);
    script.answer('LeaveGroup', null);
    expect(script.take()).toEqual(['gone', join]);
    expect(member.identity).toEqual({ memberId: '', epoch: -1, instanceId: null });
    expect(member.assignedEpoch).toBe(-1);
  });

  it('says no word where it leaves without an id, or is static and keeps its id', () => {
    const joining = new Lab();
    joining.subscribe('t');
    for (const { script, member } of [joining, new Lab('range', { instanceId: 'i' }).stable()]) {
      const { memberId } = member.identity;
      expect(script.upon(() => member.leave(() => script.lines.push('gone')))).toEqual(['gone']);
      expect(member.identity).toMatchObject({ memberId, epoch: -1 });
    }
    expect(joining.script.upon(() => joining.joined())).toEqual([]);
  });
});

describe('the joins of a classic member', () => {
  it('pause longer with each failure, until one is granted', () => {
    const lab = rejoining();
    for (const api of ['JoinGroup', 'JoinGroup', 'SyncGroup']) {
      if (api === 'SyncGroup') lab.joined();
      lab.script.answer(api, null);
      lab.script.pass(0.1);
    }
    expect(lab.script.backoffs).toEqual([1, 2, 1]);
  });

  it('end for good where the group chooses an assignor that it lacks', () => {
    const lab = rejoining();
    expect(lab.script.upon(() => lab.joined({ protocolName: 'range' }))).toEqual([
      'lose t0',
      'fail the group has chosen an assignor that is not ours: range',
    ]);
    expect(lab.script.upon(() => lab.script.pass(1000))).toEqual([]);
  });

  it.each([
    [[0], [beat], []],
    [[], [], [beat]],
  ])('put off its heartbeat only where it owns nothing: %j', (owned, atThree, atFive) => {
    const lab = new Lab('cooperative-sticky').stable(...owned);
    lab.script.pass(2);
    lab.subscribe('t', 'u');
    const acts = [1, 2].map((seconds) => lab.script.upon(() => lab.script.pass(seconds)));
    expect(acts).toEqual([atThree, atFive]);
  });

  it.each([
    [[0], [beat, join]],
    [[], [join]],
  ])('have heartbeats in their pauses only where it owns something: %j', (owned, acts) => {
    const lab = new Lab('cooperative-sticky').stable(...owned);
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.script.pass(2.9375);
    lab.script.answer('JoinGroup', null);
    expect(lab.script.upon(() => lab.script.pass(0.1))).toEqual(acts);
  });

  it('are not repeated for a heartbeat that tells of the rebalance under way', () => {
    const lab = new Lab('cooperative-sticky').stable(2);
    for (let i = 0; i < 2; i++) lab.heartbeat(errorCode.rebalanceInProgress);
    lab.joined();
    expect(lab.script.upon(() => lab.synced(2, 0))).toEqual(['assign t0']);
    expect([lab.script.upon(() => lab.script.done()), textOf(lab.member.owned)]).toEqual([
      [],
      't0 t2',
    ]);
  });

  it('do not shorten a session that a later heartbeat has prolonged', () => {
    const lab = rejoining();
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.joined();
    expect(lab.script.upon(() => lab.script.pass(44.75))).toEqual([beat]);
    expect(lab.script.upon(() => lab.script.pass(0.25))).toContain('lose t0');
  });

  it('are taken back only where the first of them may make a member whom nobody is', () => {
    const [first, later] = [new Lab(), rejoining()];
    first.subscribe('t');
    first.script.answer('JoinGroup', { errorCode: errorCode.memberIdRequired, memberId: 'm1' });
    expect([
      first.script.upon(() => first.heartbeat(errorCode.fencedInstanceId)),
      later.script.upon(() => later.heartbeat(errorCode.unknownMemberId)),
    ]).toEqual([
      [beat, refused],
      [beat, 'lose t0', join],
    ]);
    expect([later.member.identity.epoch, later.member.assignedEpoch]).toEqual([-1, -1]);
  });
});

describe('the listeners of a classic member', () => {
  it.each(['assign', 'revoke'])('do not count in its next life: %s', (listener) => {
    const lab = rejoining();
    const { script, member } = lab;
    lab.joined();
    lab.synced(...(listener === 'assign' ? [0, 1] : [1]));
    lab.heartbeat(errorCode.illegalGeneration);
    lab.joined();
    lab.synced(0);
    lab.heartbeat(errorCode.rebalanceInProgress);
    expect([script.upon(script.overtaken[0]!), textOf(member.owned)]).toEqual([[], 't0']);
    expect(script.upon(() => script.done())).toEqual([join]);
  });

  it('do not bring back a member that is refused for good', () => {
    const lab = new Lab().stable(0);
    lab.script.onLost = () => lab.member.wake();
    lab.heartbeat(errorCode.fencedInstanceId);
    expect(lab.script.take()).toEqual([beat, 'lose t0', refused]);
  });

  it('have returned before what they ask for is done', () => {
    const lab = new Lab().stable(0);
    lab.script.onLost = () => {
      lab.subscribe('u');
      lab.script.lines.push('returned');
    };
    lab.script.pass(45);
    expect(lab.script.take()).toEqual([beat, 'coordinator lost', 'lose t0', 'returned', join]);
    expect(lab.subscription.topics).toEqual(['u']);
  });
});

describe('a classic member whose application has two seconds to poll', () => {
  const maxPollIntervalUs = 2_000_000;

  it('counts them from its first subscription or last poll, and returns as a stranger', () => {
    const lab = new Lab('cooperative-sticky', { maxPollIntervalUs });
    const { script, member } = lab;
    script.pass(10);
    lab.stable(0);
    script.pass(0.5);
    member.polled();
    script.pass(1.75);
    lab.subscribe('t', 'u');
    expect(script.take()).toEqual([join]);
    expect(script.upon(() => script.pass(0.25))).toEqual(['send LeaveGroup', 'lose t0']);
    expect(script.upon(() => member.waits(true))).toEqual([join]);
    expect(script.waiting('JoinGroup').body.memberId).toBe('');
  });

  it('gives up its first join without a word', () => {
    const lab = new Lab('range', { maxPollIntervalUs });
    lab.subscribe('t');
    lab.script.pass(2);
    lab.joined();
    expect(lab.script.take()).toEqual([join]);
  });

  it.each([
    ['polls', [beat]],
    ['leaves', ['revoke t0']],
  ])('and is static keeps what it owns until it %s', (act, acts) => {
    const { script, member } = new Lab('range', { maxPollIntervalUs, instanceId: 'i' }).stable(0);
    script.pass(10);
    if (act === 'polls') member.polled();
    else member.leave(() => {});
    expect(script.take()).toEqual(acts);
  });
});

it('a classic member that leaves waits for the answer, whatever its commits meet with', () => {
  const { script, member } = new Lab().stable();
  member.leave(() => script.lines.push('gone'));
  expect(script.waiting('LeaveGroup')).toMatchObject({
    body: { groupId: 'g', memberId: 'm1' },
    options: { timeoutUs: 30_000_000 },
  });
  member.commitRefused(member.identity, errorCode.unknownMemberId);
  expect(script.take()).toEqual(['send LeaveGroup']);
  expect(script.upon(() => script.answer('LeaveGroup', null))).toEqual(['gone']);
});

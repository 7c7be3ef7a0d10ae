import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { Lab } from './classic-lab.ts';

const join = 'send JoinGroup';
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
    expect(lab.script.take()).toEqual(['send Heartbeat', ...acts]);
    expect(lab.script.upon(() => lab.script.pass(0.25))).toEqual(['send Heartbeat']);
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
    expect(script.upon(() => script.pass(3))).toEqual(['send Heartbeat']);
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
    expect(script.upon(() => script.pass(42))).toEqual(['send Heartbeat']);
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

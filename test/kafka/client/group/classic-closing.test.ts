import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { Lab } from './classic-lab.ts';

describe('a classic member that closes', () => {
  it('finishes the revocation of a close although its assignment arrives meanwhile', () => {
    const lab = new Lab('cooperative-sticky').stable(0, 1);
    lab.heartbeat(errorCode.rebalanceInProgress);
    lab.joined();
    lab.script.take();
    lab.member.leave(() => {});
    lab.synced(1, 2);
    lab.script.done();
    expect(lab.script.take()).toEqual(['revoke t0 t1', 'send LeaveGroup']);
  });

  it('is gone only after the response to the leave that a late poll caused', () => {
    const { member, script } = new Lab('range', { maxPollIntervalUs: 1_000_000 }).stable(0);
    let isGone = false;
    member.leave(() => {
      isGone = true;
    });
    script.pass(2);
    expect([member.owned, isGone]).toEqual([[], false]);
    script.answer('LeaveGroup', {});
    expect(isGone).toBe(true);
  });
});

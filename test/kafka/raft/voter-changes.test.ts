import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { changedVoters, type VoterChange } from '../../../src/kafka/raft/voters/voter-set.ts';
import { key, leading, never, Replica } from './replica.ts';
import { generateSchedule, runSchedule } from './schedule.ts';

const add = (id: number): VoterChange => ({ kind: 'add', key: key(id), host: `m${id}`, port: 1 });
const remove = (id: number): VoterChange => ({ kind: 'remove', key: key(id) });

/** The leader has committed its epoch: its log ends at 3. */
function established(voters = [1, 2, 3]): Replica {
  const leader = leading({ voters });
  leader.fetch(2, 3);
  return leader.forget();
}

const codeOf = ({ machine, nowUs }: Replica, change: VoterChange): number =>
  machine.rejectionOf(change, nowUs)?.errorCode ?? 0;

function change(leader: Replica, wanted: VoterChange): Replica {
  expect(codeOf(leader, wanted)).toBe(0);
  leader.machine.changeVoters(wanted, leader.nowUs);
  return leader.flush();
}

describe('a voter change is rejected', () => {
  it('by a follower, and by a leader that has not committed its epoch', () => {
    expect(codeOf(new Replica(), remove(2))).toBe(errorCode.notLeaderOrFollower);
    expect(codeOf(leading(), remove(2))).toBe(errorCode.requestTimedOut);
  });

  it('until the previous one is committed', () => {
    const leader = change(established(), remove(3));
    expect(codeOf(leader, remove(2))).toBe(errorCode.requestTimedOut);
    leader.fetch(2, 4);
    expect(codeOf(leader, remove(2))).toBe(0);
  });

  it('for a voter twice, an unknown voter, another disk, and the last voter', () => {
    const leader = established();
    const otherDisk: VoterChange = { kind: 'remove', key: { id: 2, directoryId: 'other' } };
    expect(codeOf(leader, add(2))).toBe(errorCode.duplicateVoter);
    expect(codeOf(leader, remove(4))).toBe(errorCode.voterNotFound);
    expect(codeOf(leader, otherDisk)).toBe(errorCode.voterNotFound);
    const alone = change(established([1, 2]), remove(2));
    expect([alone.machine.highWatermark, alone.dueInUs]).toEqual([4, never]);
    expect(codeOf(alone, remove(1))).toBe(errorCode.voterNotFound);
  });

  it('unless the new voter has caught up recently', () => {
    const leader = established();
    expect(codeOf(leader, add(4))).toBe(errorCode.requestTimedOut);
    leader.fetch(4, 2);
    expect(codeOf(leader, add(4))).toBe(errorCode.requestTimedOut);
    leader.fetch(4, 3);
    expect(codeOf(leader, add(4))).toBe(0);
    expect(codeOf(leader.pass(2_000_000), add(4))).toBe(errorCode.requestTimedOut);
  });
});

describe('a new voter set', () => {
  it('needs its own majority for the record that creates it', () => {
    const leader = established();
    leader.fetch(4, 3);
    change(leader, add(4)).fetch(2, 4);
    expect(leader.machine.highWatermark).toBe(3);
    leader.fetch(4, 4);
    expect(leader.machine.highWatermark).toBe(4);
  });

  it('does not count what the new voter fetched as an observer, without flushing it', () => {
    const leader = established([1, 2]).append('x').pass(25_000);
    leader.fetch(3, 4);
    change(leader, add(3));
    expect(leader.machine.highWatermark).toBe(3);
    leader.fetch(3, 5);
    expect(leader.machine.highWatermark).toBe(5);
  });

  it('does not count a removed voter', () => {
    const leader = change(established(), remove(3));
    leader.fetch(3, 4);
    expect(leader.machine.highWatermark).toBe(3);
  });

  it('is reverted when its record is truncated', () => {
    const follower = new Replica({ leaderId: 2 });
    follower.log.appendVoters(3, changedVoters(follower.log.voters, remove(1), 2));
    expect(follower.machine.isVoter).toBe(false);
    follower.answer(2, { diverging: { leaderEpoch: 2, endOffset: 2 } });
    expect([follower.machine.isVoter, follower.log.voters.ids]).toEqual([true, [1, 2, 3]]);
  });
});

describe('a leader that removes itself', () => {
  it('leads without counting itself until that is committed, then resigns and observes', () => {
    const leader = change(established(), remove(1));
    leader.fetch(2, 4);
    expect([leader.state[0], leader.machine.highWatermark]).toEqual(['leader', 3]);
    leader.forget().fetch(3, 4);
    expect([leader.state[0], leader.machine.highWatermark]).toEqual(['resigned', 4]);
    expect(leader.take('role')).toMatchObject([{ isVoter: false }]);
    leader.pass().forget().answer(2).answer(3).pass(1);
    expect([leader.state[0], leader.dueInUs]).toEqual(['unattached', never]);
  });

  it('stands again if it loses the leadership first, because the other voter cannot win', () => {
    const replica = change(established([1, 2]), remove(1));
    replica.machine.resign(replica.nowUs);
    replica.pass().pass();
    expect(replica.state[0]).toBe('prospective');
    replica.answer(2, { granted: true });
    expect(replica.state[0]).toBe('candidate');
    expect(replica.answer(2, { granted: true }).state[0]).toBe('leader');
  });
});

it('random schedules with voter changes keep every invariant of the quorum', () => {
  let changes = 0;
  for (let seed = 1; seed <= 40; seed++) {
    const outcome = runSchedule(2 + (seed % 2), generateSchedule(seed, 1_500), {}, 2);
    expect(outcome.broken, `seed ${seed}`).toBeNull();
    changes += outcome.changes;
  }
  expect(changes).toBeGreaterThan(30);
});

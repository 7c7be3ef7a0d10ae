import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { VoteRequest } from '../../../src/kafka/raft/messages.ts';
import { type Answer, key, leading, longestElectionUs, never, Replica } from './replica.ts';

const { none, invalidRequest, fencedLeaderEpoch, invalidVoterKey } = errorCode;
const { notLeaderOrFollower, unknownLeaderEpoch } = errorCode;
const otherDisk = { id: 1, directoryId: 'other' };
const log = { lastEpoch: 2, lastOffset: 2 };
const vote = (look: Partial<VoteRequest> = {}): VoteRequest => {
  const who = { candidate: key(2), voter: key(1) };
  return { kind: 'vote', epoch: 3, ...who, ...log, preVote: false, ...look };
};
const candidate = () => new Replica({ epoch: 2 }).pass().forget().answer(2, { granted: true });

describe('a request for a vote', () => {
  it.each<[string, Partial<VoteRequest>, number, boolean]>([
    ['with as much log', {}, none, true],
    ['with a shorter log', { lastOffset: 1 }, none, false],
    ['with an empty log', { lastOffset: 0, lastEpoch: 0 }, none, false],
    ['of node 0', { candidate: key(0) }, none, true],
    ['for any voter', { voter: key(-1) }, none, true],
    ['for another voter', { voter: { ...key(1), id: 3 } }, invalidVoterKey, false],
    ['for another disk', { voter: otherDisk }, invalidVoterKey, false],
    ['of nobody', { candidate: key(-1) }, invalidRequest, false],
    ['of a past epoch', { epoch: 2, lastEpoch: 1 }, fencedLeaderEpoch, false],
    ['with a negative offset', { lastOffset: -1 }, invalidRequest, false],
    ['with a negative last epoch', { lastEpoch: -1 }, invalidRequest, false],
    ['with records of the epoch stood for', { lastEpoch: 3 }, invalidRequest, false],
    ['in advance, with records of its epoch', { preVote: true, lastEpoch: 3 }, none, true],
    ['in advance, with later records', { preVote: true, lastEpoch: 4 }, invalidRequest, false],
  ])('%s is answered, and written down only if it binds', (_, look, code, granted) => {
    const replica = new Replica().forget();
    const request = vote(look);
    expect(replica.ask(request)).toEqual([
      { kind: 'vote', errorCode: code, epoch: 3, leaderId: -1, granted },
    ]);
    const votes = granted && !request.preVote ? [request.candidate] : [];
    expect(replica.take('persist').map(({ election }) => election.votedKey)).toEqual(votes);
    expect(replica.take('vote-granted').map((effect) => effect.candidate)).toEqual(votes);
  });

  it('puts off the voter’s own election only the first time that it is granted', () => {
    const replica = new Replica().pass(500);
    replica.ask(vote({ epoch: 4, lastOffset: 1 }));
    expect([replica.machine.epoch, replica.dueInUs]).toEqual([4, longestElectionUs - 500]);
    replica.ask(vote({ epoch: 4 }));
    expect(replica.pass(7).ask(vote({ epoch: 4 }))).toMatchObject([{ granted: true }]);
    expect(replica.dueInUs).toBe(longestElectionUs - 7);
  });

  it('is granted by a prospective voter, which goes on asking', () => {
    const replica = new Replica().pass().forget();
    replica.ask(vote());
    const election = { epoch: 3, leaderId: -1, votedKey: key(2) };
    expect(replica.take('persist')).toEqual([{ kind: 'persist', election }]);
    expect(replica.take('role')).toMatchObject([{ role: 'prospective', election }]);
  });

  it.each([
    ['prospective', () => new Replica().pass(), longestElectionUs - 5],
    ['candidate', candidate, longestElectionUs - 5],
    ['follower', () => new Replica({ leaderId: 3 }), longestElectionUs],
    ['resigned leader', () => new Replica({ leaderId: 1 }), longestElectionUs],
  ])('of a later epoch unseats a %s, whose wait goes on if it was electing', (_, make, dueInUs) => {
    const replica = make().pass(5);
    replica.ask(vote({ epoch: 4, lastOffset: 1 }));
    expect([...replica.state, replica.dueInUs]).toEqual(['unattached', 4, -1, dueInUs]);
  });
});

describe.each(['begin-quorum-epoch', 'end-quorum-epoch'] as const)('%s', (kind) => {
  it.each([
    ['is believed of this epoch', -1, 3, 2, none, ['follower', 3, 2]],
    ['is believed of a later epoch', 3, 4, 2, none, ['follower', 4, 2]],
    ['does not replace a known leader', 3, 3, 2, none, ['follower', 3, 3]],
    ['makes nobody follow himself', -1, 4, 1, none, ['unattached', 3, -1]],
    ['is fenced of a past epoch', -1, 2, 2, fencedLeaderEpoch, ['unattached', 3, -1]],
    ['must name a leader', -1, 4, -1, invalidRequest, ['unattached', 3, -1]],
  ])('%s', (_, known, epoch, leaderId, code, state) => {
    const replica = new Replica({ leaderId: known, votedKey: key(3) });
    expect(replica.ask({ kind, epoch, leaderId, voter: key(1), preferredCandidates: [] })).toEqual([
      { kind, errorCode: code, epoch: state[1], leaderId: state[2] },
    ]);
    expect(replica.state).toEqual(state);
    expect(replica.machine.election.votedKey).toEqual(state[1] === 3 ? key(3) : null);
  });
});

describe('a follower', () => {
  const end = (leaderId: number, ids: number[]) =>
    ({ kind: 'end-quorum-epoch', epoch: 3, leaderId, preferredCandidates: ids.map(key) }) as const;

  it('follows a leader that took it for another disk, and tells it so', () => {
    const begin = { kind: 'begin-quorum-epoch', epoch: 4, leaderId: 2, voter: otherDisk } as const;
    expect(new Replica().ask(begin)).toMatchObject([{ errorCode: invalidVoterKey, leaderId: 2 }]);
  });

  it.each([
    [[], 0],
    [[1, 3, 4, 5], 0],
    [[3, 1, 4, 5], 125_000],
    [[3, 4, 1, 5], 250_000],
    [[3, 4, 5, 1], 500_000],
    [[3, 4], 1_000_000],
  ])('whose leader resigns in favour of %j stands after %i µs', (ids, delayUs) => {
    const replica = new Replica({ leaderId: 2 });
    replica.ask(end(2, ids));
    expect(replica.dueInUs).toBe(delayUs);
  });

  it('backs others until it has fetched, and again once its own leader resigns', () => {
    const replica = new Replica({ leaderId: 2 });
    const asked = () => replica.ask(vote({ preVote: true }));
    expect(asked()).toMatchObject([{ granted: true }]);
    replica.answer(2).ask(end(3, []));
    expect(asked()).toMatchObject([{ granted: false }]);
    replica.ask(end(2, [3]));
    expect(asked()).toMatchObject([{ granted: true }]);
  });
});

describe('a candidate', () => {
  it('shows its own vote, and asks every other voter with the end of its log', () => {
    const replica = candidate();
    expect(replica.take('vote-granted')).toMatchObject([{ epoch: 3, candidate: key(1) }]);
    expect(replica.take('send').map(({ request }) => request)).toEqual(
      [2, 3].map((id) => vote({ candidate: key(1), voter: key(id) })),
    );
  });

  it.each<[string, Answer, unknown[], boolean]>([
    ['a refusal', {}, ['candidate', 3, -1], false],
    ['a replaced disk', { errorCode: invalidVoterKey }, ['candidate', 3, -1], false],
    ['another error', { errorCode: invalidRequest, granted: true }, ['candidate', 3, -1], true],
    ['a vote of a past epoch', { epoch: 2, granted: true }, ['candidate', 3, -1], true],
    ['an unknown epoch', { errorCode: unknownLeaderEpoch, epoch: 4 }, ['candidate', 3, -1], true],
    ['no leader', { errorCode: notLeaderOrFollower }, ['candidate', 3, -1], true],
    ['a later epoch', { epoch: 4, granted: true }, ['unattached', 4, -1], false],
    ['a leader of its epoch', { leaderId: 3 }, ['follower', 3, 3], false],
  ])('that hears of %s asks again only if that settled nothing', (_, answer, state, asksAgain) => {
    const replica = candidate().forget().answer(2, answer);
    expect(replica.state).toEqual(state);
    expect(replica.sentTo()).not.toContain(2);
    expect(replica.dueInUs === 20_000).toBe(asksAgain);
    expect(replica.pass(20_000).sentTo()).toEqual(asksAgain ? [2] : []);
  });

  it('backs off for longer after each election in vain, up to a limit, and asks nobody', () => {
    const replica = candidate();
    for (const backoffUs of [100_000, 300_000, 700_000, 1_000_000]) {
      replica.pass().forget().answer(3, null).pass(20_000);
      expect([replica.dueInUs, replica.sentTo()]).toEqual([backoffUs - 20_000, []]);
      replica.pass().answer(2, { granted: true });
    }
    expect(replica.state).toEqual(['candidate', 7, -1]);
  });

  it('has lost once a majority is out of reach, and late refusals change nothing', () => {
    const replica = new Replica({ voters: [1, 2, 3, 4] }).pass().answer(2, { granted: true });
    expect(replica.forget().pass(20_000).sentTo()).toEqual([]);
    expect(replica.answer(3, { granted: true }).answer(2).dueInUs).toBe(longestElectionUs);
    expect(replica.answer(3).dueInUs).toBe(100_000);
    expect(replica.pass(10).answer(4).dueInUs).toBe(99_990);
  });

  it('does not take a late pre-vote for a vote', () => {
    const replica = new Replica().pass();
    const late = replica.take('send')[1]?.requestId ?? -1;
    replica.answer(2, { granted: true }).forget();
    const answer = { kind: 'vote', errorCode: 0, epoch: 4, leaderId: -1, granted: true } as const;
    replica.machine.response(3, late, answer, replica.nowUs);
    replica.machine.requestFailed(3, late, replica.nowUs);
    expect([...replica.state, replica.dueInUs]).toEqual(['candidate', 4, -1, longestElectionUs]);
  });
});

describe('a replica that starts', () => {
  it('takes the epoch of its log where that is later, and no vote with it', () => {
    const stored = { leaderId: 2, votedKey: key(2) };
    expect(new Replica({ epoch: 1, ...stored }).take('persist')).toEqual([
      { kind: 'persist', election: { epoch: 2, leaderId: -1, votedKey: null } },
    ]);
    expect(new Replica({ epoch: 2, ...stored }).machine.election).toEqual({ epoch: 2, ...stored });
  });

  it('leads at once only if it is the one voter, and then waits for nothing', () => {
    const [voter, observer] = [new Replica({ voters: [1] }), new Replica({ voters: [2] })];
    expect([...voter.state, voter.machine.isVoter]).toEqual(['leader', 4, 1, true]);
    expect([...observer.state, observer.machine.isVoter]).toEqual(['unattached', 3, -1, false]);
    expect([voter.dueInUs, observer.dueInUs]).toEqual([never, never]);
  });
});

it('a leader that resigns names the longest logs first, and tells each until it answers', () => {
  const replica = leading({ voters: [1, 5, 2, 3, 4] });
  replica.fetch(4, 3);
  replica.fetch(3, 2);
  replica.machine.resign(replica.nowUs);
  const preferredCandidates = [4, 3, 2, 5].map(key);
  const end = { kind: 'end-quorum-epoch', epoch: 3, leaderId: 1, preferredCandidates };
  expect(replica.take('send').map(({ request }) => request)).toEqual([end, end, end, end]);
  expect(replica.answer(2).answer(3, null).dueInUs).toBe(20_000);
  expect([replica.pass().sentTo(), replica.state]).toEqual([[3], ['resigned', 3, -1]]);
  expect(replica.pass().state).toEqual(['unattached', 4, -1]);
});

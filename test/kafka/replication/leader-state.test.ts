import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { LeaderState } from '../../../src/kafka/replication/leader/leader-state.ts';
import { kafkaReplicationRules as rules } from '../../../src/kafka/replication/rules.ts';
import { Bench } from './bench.ts';

const active = { epoch: 102, fenced: false, inControlledShutdown: false };
const created = new Bench().start().create({ replicas: [1, 2] }).partition.state!;

/** Broker 1 leads since time 0, and lets follower 2 lag for 100 µs. */
function leading(isr = [1, 2]) {
  const state = { ...created, isr, leaderEpoch: 3, partitionEpoch: 5 };
  const leader = new LeaderState({ node: 1, state, epochStart: 0, nowUs: 0, maxLagUs: 100, rules });
  const fetch = (offset: number, leaderEnd: number, nowUs: number) =>
    leader.onFetch(leader.follower(2)!, offset, leaderEnd, 102, nowUs);
  return { fetch, leader, state };
}

describe('a member of the ISR', () => {
  it.each([
    ['the start of the epoch, where it never fetched', [], 0],
    ['its fetch at the leader’s end', [5], 10],
    ['the fetch before one that reaches the end of that time', [0, 5], 10],
    ['no fetch that stays below the end of the time before', [0, 4], 0],
  ])('may lag for the lag time from %s', (_, offsets, sinceUs) => {
    const { fetch, leader } = leading();
    // The leader ends at 5 after 10 µs, and at 8 after 20.
    for (const [at, offset] of offsets.entries()) fetch(offset, 5 + 3 * at, 10 + 10 * at);
    expect(leader.proposeShrink(9, 101, sinceUs + 100)).toBeNull();
    const proposal = { leaderEpoch: 3, partitionEpoch: 5, isr: [1], brokerEpochs: [101] };
    expect(leader.proposeShrink(9, 101, sinceUs + 101)).toEqual(proposal);
    expect([leader.proposeShrink(9, 101, 999), leader.proposeRecovered(101)]).toEqual([null, null]);
  });

  it('that has all stays, however long it is silent; only a new offset of it is news', () => {
    const { fetch, leader } = leading();
    expect([fetch(9, 9, 0), fetch(9, 9, 1)]).toEqual([true, false]);
    expect(leader.proposeShrink(9, 101, 999)).toBeNull();
  });
});

it.each([
  ['in step holds it back', active, 100, 4],
  ['that lags does not', active, 101, 9],
  ['on a fenced broker does not', { ...active, fenced: true }, 0, 9],
  ['on a stopping broker does not', { ...active, inControlledShutdown: true }, 0, 9],
  ['on an unknown broker does not', null, 0, 9],
])('of the high watermark: a follower outside the ISR %s', (_, broker, nowUs, expected) => {
  const { fetch, leader } = leading([1]);
  fetch(4, 4, 0);
  const brokers = new Map(broker === null ? [] : [[2, broker]]);
  expect(leader.highWatermark(2, 9, 1, nowUs, brokers)).toBe(expected);
});

describe('a proposal', () => {
  const answer = { errorCode: 0, leaderEpoch: 3, partitionEpoch: 6, isr: [1] };

  it.each([
    [{}, 'committed'],
    [{ partitionEpoch: 5 }, 'committed'],
    [{ partitionEpoch: 4 }, 'wait'],
    [{ leaderEpoch: 4 }, 'wait'],
    [{ errorCode: errorCode.operationNotAttempted }, 'taken-back'],
    [{ errorCode: errorCode.fencedLeaderEpoch }, 'wait'],
    [{ errorCode: errorCode.invalidRequest }, 'wait'],
    [{ errorCode: errorCode.unknownTopicOrPartition }, 'wait'],
    [{ errorCode: errorCode.unknownTopicId }, 'wait'],
    [{ errorCode: errorCode.newLeaderElected }, 'wait'],
    [{ errorCode: errorCode.unknownServerError }, 'retry'],
  ])('that is answered %o ends in %s', (change, outcome) => {
    const { leader } = leading();
    const proposal = leader.proposeShrink(9, 101, 999)!;
    expect(leader.onAnswer(proposal, { ...answer, ...change })).toBe(outcome);
    expect(leader.committedIsr).toEqual(outcome === 'committed' ? [1] : [1, 2]);
    expect(leader.proposal).toBe(['wait', 'retry'].includes(outcome) ? proposal : null);
  });

  it('is overtaken by newer metadata only, which keeps what is known of followers', () => {
    const { fetch, leader, state } = leading();
    fetch(4, 9, 0);
    const proposal = leader.proposeShrink(9, 101, 999)!;
    expect([leader.onMetadata(state, 999), leader.proposal]).toEqual([false, proposal]);
    expect(leader.onMetadata({ ...state, replicas: [3, 2, 1], partitionEpoch: 6 }, 999)).toBe(true);
    expect(leader.onAnswer(proposal, answer)).toBe('stale');
    expect(leader.followers).toMatchObject([
      { node: 3, logEndOffset: -1, logStartOffset: -1, brokerEpoch: -1, inMaximalIsr: false },
      { node: 2, logEndOffset: 4, inMaximalIsr: true },
    ]);
    expect(leader.followersInStep(9, 999)).toEqual([]);
  });
});

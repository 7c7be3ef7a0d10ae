import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../../src/base/ids.ts';
import type { Observation } from '../../../../src/kafka/observation.ts';
import { appended, leads, ordersLog, topicId } from '../scenes.ts';
import { opened, Stage } from '../stage.ts';

const isr = (committedIsr: number[], proposedIsr?: number[]): Observation => ({
  kind: 'isr-changed',
  ...{ node: 1, ...ordersLog, leaderEpoch: 0, partitionEpoch: 1 },
  ...{ committedIsr, maximalIsr: committedIsr, ...(proposedIsr && { proposedIsr }) },
});

const registered = (fenced: boolean): Observation => ({
  kind: 'broker-committed',
  ...{ node: 1, offset: 1, broker: 3, brokerEpoch: 7, incarnationId: zeroUuid },
  ...{ fenced, inControlledShutdown: false },
});

/** Node 1 leads and has one record. Node 2 has it too, and node 3 does not. */
const leader = () =>
  new Stage().shows(
    ...[1, 2, 3].map((node) => opened(node)),
    leads(1, 0, 0),
    appended(1, 0, 0),
    appended(2, 0, 0),
  );

function fetches(stage: Stage, fetchOffset: number): Stage {
  const request = {
    ...{ replicaState: { replicaId: 3, replicaEpoch: 7 }, maxWaitMs: 0 },
    topics: [{ topicId, partitions: [{ partition: 0, fetchOffset }] }],
  };
  const partitions = [{ partitionIndex: 0, errorCode: 0, highWatermark: 0, records: null }];
  return stage
    .receives('Fetch', request)
    .responds('Fetch', request, { responses: [{ topicId, partitions }] });
}

const beats = (stage: Stage): Stage => stage.sends('BrokerHeartbeat', { brokerId: 1 });

describe('isr-shrinks-in-time', () => {
  const removal = isr([1, 2, 3], [1, 2]);

  it('a follower has the whole lag time from the start of the epoch', () => {
    expect(leader().wait(900).shows(removal).found).toEqual(['isr-shrinks-in-time']);
    expect(leader().wait(1_001).shows(removal).found).toEqual([]);
  });

  it('and from each fetch at the end of the log', () => {
    const later = (offset: number) => fetches(leader().wait(900), offset).wait(900).shows(removal);
    expect([later(1).found, later(0).found]).toEqual([['isr-shrinks-in-time'], []]);
  });

  it('a follower that lags is removed within 1.5 lag times', () => {
    expect(beats(beats(leader()).wait(1_500)).found).toEqual([]);
    expect(beats(beats(leader()).wait(1_600)).found).toEqual(['isr-shrinks-in-time']);
    expect(beats(beats(leader()).wait(1_200).shows(removal).wait(5_000)).found).toEqual([]);
    expect(
      beats(
        beats(leader())
          .shows(appended(3, 0, 0))
          .wait(5_000),
      ).found,
    ).toEqual([]);
  });

  it('a paused leader is late by its pause', () => {
    expect(beats(beats(leader()).pause(5_000)).found).toEqual(['process-held-up']);
    expect(beats(beats(leader()).pause(5_000).wait(1_600)).found).toEqual(['isr-shrinks-in-time']);
  });
});

describe('caught-up-rejoins', () => {
  const outside = (offset: number, fenced: boolean, ...meanwhile: Observation[]): string[] => {
    const stage = leader()
      .shows(isr([1, 2]), registered(fenced))
      .wait(1);
    return fetches(
      fetches(stage, offset)
        .shows(...meanwhile)
        .wait(1_100),
      offset,
    ).found;
  };

  it('a follower at the end of the log is proposed', () => {
    expect(outside(1, false)).toEqual(['caught-up-rejoins']);
    expect(outside(1, false, isr([1, 2], [1, 2, 3]))).toEqual([]);
  });

  it('by what the leader knows from a snapshot', () => {
    const loaded = (fenced: boolean): string[] => {
      const known = registered(fenced);
      const snapshot = {
        kind: 'snapshot-loaded',
        node: known.node,
        offset: 99,
        brokers: [known],
        partitions: [],
      };
      const stage = leader()
        .shows(isr([1, 2]), registered(!fenced), snapshot)
        .wait(1);
      return fetches(fetches(stage, 1).wait(1_100), 1).found;
    };
    expect([loaded(true), loaded(false)]).toEqual([[], ['caught-up-rejoins']]);
  });

  it('unless it is behind or fenced', () => {
    expect([outside(0, false), outside(1, true)]).toEqual([[], []]);
  });
});

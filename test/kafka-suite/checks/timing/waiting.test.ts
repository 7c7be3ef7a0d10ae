import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { buildBatch } from '../../../../src/kafka/records/builder.ts';
import { appended, committed, flushed, leaderMark, leads, topicId } from '../scenes.ts';
import { opened, Stage } from '../stage.ts';

const records = buildBatch({ records: [{ timestamp: 1, key: null, value: null, headers: [] }] });
const leader = () => new Stage().shows(opened(1), leads(1, 0, 0));
const commit = leaderMark(1, 0, 1, [1]);

const fetch = (replicaId: number, minBytes = 1) => ({
  ...{ replicaState: { replicaId, replicaEpoch: -1 }, maxWaitMs: 500, minBytes, isolationLevel: 0 },
  topics: [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, currentLeaderEpoch: 0 }] }],
});
const fetched = (highWatermark: number, bytes: Uint8Array | null = records) => ({
  responses: [
    { topicId, partitions: [{ partitionIndex: 0, errorCode: 0, highWatermark, records: bytes }] },
  ],
});
const produce = { acks: -1, transactionalId: null, timeoutMs: 1_000, topicData: [] };
const produced = (code: number) => ({
  responses: [
    { topicId, partitionResponses: [{ index: 0, errorCode: code, baseOffset: code ? -1 : 0 }] },
  ],
});
const timedOut = produced(errorCode.requestTimedOut);

describe('wakes-waiting-requests', () => {
  const consumer = (then: (stage: Stage) => Stage, request = fetch(-1)): string[] => {
    const stage = leader()
      .receives('Fetch', request)
      .shows(appended(1, 0, 0));
    return then(stage.wait(100).shows(commit)).responds('Fetch', request, fetched(1)).found;
  };

  it("a consumer's fetch ends when its records are committed", () => {
    expect(consumer((stage) => stage)).toEqual([]);
    expect(consumer((stage) => stage.wait(100))).toEqual(['wakes-waiting-requests']);
  });

  it('a fetch keeps waiting while it has less than minBytes', () => {
    expect(consumer((stage) => stage.wait(400), fetch(-1, 10_000))).toEqual([]);
    expect(consumer((stage) => stage.wait(400), fetch(-1, 10))).toEqual(['wakes-waiting-requests']);
  });

  it('a compaction does not wake a fetch that waits for minBytes', () => {
    const compacted = { ...opened(1), kind: 'log-compacted', from: 0, to: 0, nowMs: 0 } as never;
    const compacts = (stage: Stage) => stage.wait(100).shows(compacted).wait(100);
    expect(consumer(compacts, fetch(-1, 10))).toEqual(['fetch-size-unknown']);
    expect(consumer(compacts)).toEqual(['wakes-waiting-requests']);
  });

  it.each([{ errorCode: 56 }, { preferredReadReplica: 2 }])(
    'a partition with %j hides when minBytes were available',
    (skipped) => {
      const late = (minBytes: number): string[] => {
        const answer = fetched(1);
        const failed = {
          partitionIndex: 1,
          errorCode: 0,
          highWatermark: -1,
          records: null,
          ...skipped,
        };
        answer.responses[0].partitions.unshift(failed);
        const stage = leader().receives('Fetch', fetch(-1, minBytes));
        stage.shows(appended(1, 0, 0), commit).wait(100);
        return stage.responds('Fetch', fetch(-1, minBytes), answer).found;
      };
      expect([late(10), late(1)]).toEqual([['fetch-size-unknown'], ['wakes-waiting-requests']]);
    },
  );

  it('a pause excuses as much time as it took', () => {
    expect(consumer((stage) => stage.pause(100))).toEqual(['process-held-up']);
    expect(consumer((stage) => stage.pause(100).wait(100))).toEqual(['wakes-waiting-requests']);
  });

  it("a follower's fetch ends when its records are appended", () => {
    const later = (ms: number) => {
      const stage = leader()
        .receives('Fetch', fetch(2))
        .wait(100)
        .shows(appended(1, 0, 0));
      return stage.wait(ms).responds('Fetch', fetch(2), fetched(0)).found;
    };
    expect([later(0), later(100)]).toEqual([[], ['wakes-waiting-requests']]);
  });

  it('a throttle excuses only the partitions that it lists', () => {
    const late = (listed: string): string[] => {
      const setting = (offset, name, value, owner) => ({
        kind: 'setting-committed',
        node: 1,
        offset,
        name,
        value,
        topic: null,
        ...owner,
      });
      const stage = leader().shows(
        setting(1, 'leader.replication.throttled.rate', '1000000', { broker: '' }),
        setting(2, 'leader.replication.throttled.replicas', listed, { topic: 'orders' }),
        { kind: 'metadata-applied', node: 1, offset: 2 },
      );
      stage
        .wait(1)
        .receives('Fetch', fetch(4))
        .shows(appended(1, 0, 0));
      return stage.wait(100).responds('Fetch', fetch(4), fetched(0)).found;
    };
    expect([late('0:1'), late('1:1')]).toEqual([
      ['follower-throttled'],
      ['wakes-waiting-requests'],
    ]);
  });

  const producer = (ms: number, answer: object, pointMs = 0, request = produce): string[] => {
    const stage = Object.assign(leader(), { pointMs }).receives('Produce', request);
    stage
      .shows(appended(1, 0, 0))
      .wait(100)
      .shows(commit);
    return stage.wait(ms).responds('Produce', request, answer).found;
  };

  it('an acks=all produce ends when its records are committed', () => {
    expect(producer(0, produced(0))).toEqual([]);
    expect(producer(100, produced(0))).toEqual(['wakes-waiting-requests']);
    expect(producer(900, timedOut)).toEqual(['wakes-waiting-requests']);
  });

  it('a produce whose records were truncated is not committed with the rest of the log', () => {
    const stage = leader()
      .shows(appended(1, 0, 0), commit)
      .receives('Produce', produce)
      .shows(appended(1, 1, 0))
      .wait(1_000)
      .shows({ ...opened(1), kind: 'log-truncated', to: 1, highWatermark: 1 });
    expect(stage.responds('Produce', produce, timedOut).found).not.toContain(
      'wakes-waiting-requests',
    );
  });

  describe('a transactional produce', () => {
    const bytes = buildBatch({
      records: [{ timestamp: 1, key: null, value: null, headers: [] }],
      producerId: 7,
    });
    const topicData = [{ topicId, partitionData: [{ index: 0, records: bytes }] }];
    const request = { ...produce, transactionalId: 't', topicData };
    const written = { ...appended(1, 0, 0), producerId: 7, inTransaction: 'records' };
    const verifies = () =>
      leader().receives('Produce', request).sends('AddPartitionsToTxn', { transactions: [] });
    const late = (stage, answer) =>
      stage
        .responds('Produce', request, answer)
        .found.filter((name) => /wa[ik]|timeout/.test(name));

    it('ends when its records are committed', () => {
      const delayed = (ms) => late(verifies().shows(written, commit).wait(ms), produced(0));
      expect([delayed(0), delayed(100)]).toEqual([[], ['wakes-waiting-requests']]);
    });

    it('times out counting from its append', () => {
      const delayed = (ms) => late(verifies().wait(500).shows(written).wait(ms), timedOut);
      expect([delayed(1_000), delayed(1_100)]).toEqual([
        ['awaits-verification'],
        ['responds-at-timeout'],
      ]);
    });

    it('may still be waiting if only the offsets of its transaction were appended', () => {
      const place = { partition: '__consumer_offsets-0', topicId: 'offsets' };
      const offsets = [opened(1), leads(1, 0, 0), written].map((one) => ({ ...one, ...place }));
      const stage = verifies()
        .shows(...offsets)
        .wait(5_000);
      expect(late(stage, timedOut)).toEqual(['awaits-verification']);
    });

    it('may still be waiting if the append can be of a retry on another connection', () => {
      const stage = verifies().receives('Produce', request, 'c1:2').shows(written).wait(5_000);
      expect(late(stage, timedOut)).toEqual(['awaits-verification']);
    });

    it('may wait for longer without an append, if its leader asks a coordinator', () => {
      expect(late(verifies().wait(5_000), timedOut)).toEqual(['awaits-verification']);
      expect(late(leader().receives('Produce', request).wait(5_000), timedOut)).toEqual([
        'responds-at-timeout',
      ]);
    });
  });

  it('an acks=1 produce ends when its records are flushed', () => {
    const request = { ...produce, acks: 1 };
    const later = (ms: number) => {
      const stage = leader().receives('Produce', request);
      stage
        .shows(appended(1, 0, 0))
        .wait(100)
        .shows(flushed(1, 1));
      return stage.wait(ms).responds('Produce', request, produced(0)).found;
    };
    expect([later(0), later(100)]).toEqual([[], ['wakes-waiting-requests']]);
  });

  it('a deletion ends when every follower has reported the new start', () => {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0 }] }];
    const request = { topics, timeoutMs: 1_000 };
    const later = (ms: number, followers: number[]) => {
      const stage = leader().shows(
        committed(1, { leader: 1, leaderEpoch: 0, partitionEpoch: 0, isr: [1] }),
      );
      stage.receives('DeleteRecords', request).wait(100);
      for (const one of followers) {
        const report = fetch(one);
        report.topics[0].partitions[0].logStartOffset = 0;
        const said = { atUs: stage.atUs, node: 1, peer: 'b2:1', request: report };
        stage.checks.onResponse.get('Fetch')({ ...said, answer: fetched(0, null) });
      }
      return stage.wait(ms).responds('DeleteRecords', request, { topics }).found;
    };
    expect([later(0, [2, 3]), later(100, [2])]).toEqual([[], []]);
    expect(later(100, [2, 3])).toEqual(['wakes-waiting-requests']);
  });

  it('a delay point excuses its longest hold', () => {
    expect(producer(100, produced(0), 100)).toEqual(['held-at-delay-point']);
    expect(producer(200, produced(0), 100)).toEqual(['wakes-waiting-requests']);
  });
});

describe('responds-at-timeout', () => {
  const idle = (ms: number, rate = 1) =>
    Object.assign(leader(), { rate }).receives('Fetch', fetch(-1)).wait(ms);
  const empty = (stage: Stage) => stage.responds('Fetch', fetch(-1), fetched(0, null)).found;

  it('a fetch without records ends at maxWaitMs', () => {
    expect([empty(idle(500)), empty(idle(600))]).toEqual([[], ['responds-at-timeout']]);
  });

  it('a slow clock stretches the timeout by its rate', () => {
    expect(empty(idle(1_000, 0.5))).toEqual(['slow-clock']);
    expect(empty(idle(1_100, 0.5))).toEqual(['responds-at-timeout']);
  });

  it('a request must get a response, unless its process ends', () => {
    expect(idle(600).ends().found).toEqual(['responds-at-timeout']);
    const restarted = idle(600);
    restarted.checks.started(1, 'killed');
    expect(restarted.ends().found).toEqual([]);
  });

  it('a produce times out at its timeout, and not before', () => {
    const later = (ms: number) => {
      const stage = leader()
        .receives('Produce', produce)
        .shows(appended(1, 0, 0));
      return stage.wait(ms).responds('Produce', produce, timedOut).found;
    };
    expect([900, 1_000, 1_100].map(later)).toEqual([
      ['responds-at-timeout'],
      [],
      ['responds-at-timeout'],
    ]);
  });
});

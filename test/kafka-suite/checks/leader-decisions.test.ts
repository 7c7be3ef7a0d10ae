import { describe, expect, it } from 'vitest';
import { producerOf } from '../../../src/kafka/log/log-observer.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import {
  appended,
  committed,
  leaderMark,
  leads,
  nothingKnown,
  ordersLog,
  topicId,
} from './scenes.ts';
import { opened, Stage } from './stage.ts';

const { outOfOrderSequenceNumber: outOfOrder, invalidProducerEpoch: stale } = errorCode;
const record = { timestamp: 100, key: null, value: null, headers: [] };
const batchOf = (baseSequence, producerEpoch = 1, transactional = false) =>
  buildBatch({ records: [record], producerId: 7, producerEpoch, baseSequence, transactional });
const stores = (offset, batch) => ({ ...appended(1, offset, 0), producer: producerOf(batch) });
const expires = (untilMs) => ({ kind: 'producers-expired', node: 1, ...ordersLog, untilMs });

/** It has sequences 0 to 5 of epoch 1, at the same offsets. */
const leader = () =>
  new Stage()
    .shows(opened(1), leads(1, 0, 0), ...[0, 1, 2, 3, 4, 5].map((n) => stores(n, batchOf(n))))
    .wait(1);

function produce(stage, records, code, baseOffset = -1, meanwhile = (_) => {}) {
  const topicData = [{ topicId, partitionData: [{ index: 0, records }] }];
  const request = { acks: 1, transactionalId: 't', timeoutMs: 1_000, topicData };
  meanwhile(stage.wait(1).receives('Produce', request));
  const partitionResponses = [{ index: 0, errorCode: code, baseOffset }];
  return stage.responds('Produce', request, { responses: [{ topicId, partitionResponses }] }).found;
}

describe('batch-judged-by-sequence', () => {
  const wrong = 'batch-judged-by-sequence';

  it.each([
    ['the next sequence', batchOf(6), 'append'],
    ['sequence 0 of a new epoch', batchOf(0, 2), 'append'],
    ['a gap', batchOf(7), 'out-of-order'],
    ['another sequence of a new epoch', batchOf(6, 2), 'out-of-order'],
    ['a retry of the fifth last batch', batchOf(1), 'duplicate'],
    ['a retry of the sixth last batch', batchOf(0), 'out-of-order'],
    ['an old epoch', batchOf(6, 0), 'stale'],
  ])('has one right decision for %s', (_, batch, right) => {
    const found = {
      append: leader().shows(stores(6, batch)).found,
      duplicate: produce(leader(), batch, 0, 1),
      'out-of-order': produce(leader(), batch, outOfOrder),
      stale: produce(leader(), batch, stale),
    };
    expect(Object.keys(found).filter((one) => !found[one].includes(wrong))).toEqual([right]);
  });

  it('allows the acknowledgement of a batch without a producer only where it is compacted', () => {
    const retry = (compactedBelow) => {
      const stage = leader().shows(appended(1, 6, 0));
      Object.assign(stage.checks.logs.partition('orders-0', topicId), { compactedBelow });
      return [...stage.checks.skipsIn(() => produce(stage, batchOf(5), 0, 6)), ...stage.found];
    };
    expect([retry(7), retry(6)]).toEqual([['batch-removed'], [wrong]]);
  });

  it('skips a decision only if the log was truncated while the request waited', () => {
    const truncates = (stage) => stage.shows({ ...opened(1), kind: 'log-truncated', to: 6 });
    const acknowledges = (stage, meanwhile) => [
      ...stage.checks.skipsIn(() => produce(stage, batchOf(6), 0, 2, meanwhile)),
      ...stage.found.filter((name) => name === wrong),
    ];
    // The stage has no disks, so the files after the truncation are skipped too.
    expect(acknowledges(leader(), truncates)).toEqual([
      'log-replaced-meanwhile',
      'files-unreadable',
    ]);
    expect(acknowledges(truncates(leader()))).toEqual([wrong]);
  });

  it('allows a rejection that was right when the request arrived', () => {
    const fills = (stage) => stage.wait(1).shows(stores(6, batchOf(6)));
    expect(produce(leader(), batchOf(7), outOfOrder, -1, fills)).toEqual([]);
  });

  it('requires a leader to forget a producer exactly when it expires', () => {
    expect(produce(leader().shows(expires(99)), batchOf(9), outOfOrder)).not.toContain(wrong);
    expect(produce(leader().shows(expires(100)), batchOf(9), outOfOrder)).toContain(wrong);
  });

  it('excuses only the first batch of a restored producer after an expiry', () => {
    const producers = [{ producerId: 7, producerEpoch: 1, lastSequence: 5, remembered: 5 }];
    const restored = () =>
      new Stage().shows(
        { ...opened(1), knowledge: { ...nothingKnown, producers } },
        leads(1, 0, 0),
      );
    expect(restored().shows(stores(0, batchOf(9))).found).toEqual([wrong]);
    const stage = restored().shows(expires(-86_400_000), stores(0, batchOf(9)));
    expect(stage.found).toEqual(['producer-may-have-expired']);
    expect(stage.shows(stores(1, batchOf(12))).found).toContain(wrong);
  });

  it('allows INVALID_TXN_STATE only after a marker or a denial', () => {
    const rejects = (meanwhile) =>
      produce(leader(), batchOf(6, 1, true), errorCode.invalidTxnState, -1, meanwhile);
    const resultsByPartition = [{ partitionErrorCode: errorCode.invalidTxnState }];
    const resultsByTransaction = [{ transactionalId: 't', topicResults: [{ resultsByPartition }] }];
    const denies = (stage) =>
      stage.responds('AddPartitionsToTxn', { transactions: [] }, { resultsByTransaction });
    expect(rejects()).toEqual([wrong]);
    expect(rejects((stage) => stage.shows(stores(6, batchOf(-1))))).toEqual([]);
    expect(rejects(denies)).toEqual([]);
  });
});

it('producer-expires-on-time', () => {
  const wrong = ['producer-expires-on-time'];
  expect(leader().shows(expires(-86_400_000)).found).toEqual([]);
  expect(leader().shows(expires(-1_000)).found).toEqual(wrong);
  const after = (ms) =>
    leader()
      .wait(ms)
      .shows(leaderMark(1, 0, 1, [1])).found;
  expect([after(599_000), after(601_000)]).toEqual([[], wrong]);
});

describe('OffsetForLeaderEpoch', () => {
  const ask = (currentLeaderEpoch, code, endOffset = 6, ...more) =>
    leader()
      .shows(leads(1, 2, 6), appended(1, 6, 2), ...more)
      .responds(
        'OffsetForLeaderEpoch',
        { topics: [{ partitions: [{ partition: 0, currentLeaderEpoch, leaderEpoch: 1 }] }] },
        {
          topics: [{ topic: 'orders', partitions: [{ partition: 0, errorCode: code, endOffset }] }],
        },
      ).found;

  it('is fenced by the leader epoch, and only by it', () => {
    const codes = [errorCode.fencedLeaderEpoch, 0, errorCode.unknownLeaderEpoch];
    for (const epoch of [1, 2, 3])
      for (const code of codes)
        expect(ask(epoch, code)).toEqual(
          code === codes[epoch - 1] ? [] : ['fenced-by-leader-epoch'],
        );
  });

  it('may be fenced as soon as its own node has applied a newer epoch', () => {
    const state = { leader: 2, leaderEpoch: 3, partitionEpoch: 3, isr: [1, 2] };
    const appliedBy = (node) =>
      ask(2, errorCode.fencedLeaderEpoch, -1, { ...committed(1, state), node });
    expect(appliedBy(1)).not.toContain('fenced-by-leader-epoch');
    expect(appliedBy(2)).toContain('fenced-by-leader-epoch');
  });

  it.each([5, 7])('must not end the epoch at %i', (offset) => {
    expect(ask(2, 0, offset)).toEqual(['epoch-end-as-written']);
  });
});

it('fetch-within-limits', () => {
  const one = batchOf(0);
  const two = Buffer.concat([one, one]);
  const fetch = (maxBytes, partitionMaxBytes, ...parts) => {
    const asked = parts.map((_, partition) => ({ partition, partitionMaxBytes }));
    const told = parts.map((records, partitionIndex) => ({
      partitionIndex,
      errorCode: 0,
      records,
    }));
    const request = {
      maxBytes,
      replicaState: { replicaId: -1 },
      topics: [{ topicId, partitions: asked }],
    };
    const answer = { responses: [{ topicId, partitions: told }] };
    return new Stage().responds('Fetch', request, answer).found.length;
  };
  const size = two.length;
  expect([fetch(1, 1, one), fetch(size, size, two), fetch(size, size, one, one)]).toEqual([
    0, 0, 0,
  ]);
  expect([fetch(size, size - 1, two), fetch(size - 1, size, one, one)]).toEqual([1, 1]);
});

import { describe, expect, it } from 'vitest';
import { producer, Script } from './script.ts';

const found = ['transaction-state-kept'];
const stored = {
  ...{ timeoutMs: 1_000, startMs: -1, lastUpdateMs: 0, clientVersion: 2 },
  ...{ lastProducerEpoch: -1, previousProducerId: -1, nextProducerId: -1 },
};
const open = { ...stored, startMs: 100, lastUpdateMs: 100 };

/** Initializes epoch 1 at 0 ms, and opens a transaction at 100 ms. */
function opened(wrongInit: object = {}, wrongOpen: object = {}): Script {
  const script = new Script();
  script.init();
  script.write('Empty', 1, { stored: { ...stored, ...wrongInit } });
  script.wait(100).add(1);
  script.write('Ongoing', 1, { stored: { ...open, ...wrongInit, ...wrongOpen } });
  return script;
}

describe('transaction-state-kept', () => {
  it('passes the requested timeout and the current time', () => {
    expect(opened().found).toEqual([]);
  });

  it('fails another timeout than the requested one', () => {
    expect(opened({ timeoutMs: 500 }).found).toEqual(found);
  });

  it.each([{ startMs: 0 }, { lastUpdateMs: 0 }, { timeoutMs: 1 }])('fails %j', (wrong) => {
    expect(opened({}, wrong).found).toEqual(found);
  });

  it.each([
    [{}, []],
    [{ clientVersion: 0 }, found],
  ])('a successor that loads %j gives %j', (wrong, expected) => {
    const script = opened();
    const state = { ...producer, status: 'Ongoing', producerEpoch: 1, partitions: ['orders-0'] };
    const place = { coordinator: '__transaction_state-0', node: 2, leaderEpoch: 2 };
    script.observe({ kind: 'transaction', ...place, ...state, stored: { ...open, ...wrong } });
    expect(script.found).toEqual(expected);
  });

  it.each([
    [{}, []],
    [{ transactionStartTimeMs: 0 }, found],
    [{ topics: [] }, found],
  ])('a description with %j gives %j', (wrong, expected) => {
    const script = opened();
    const right = {
      ...{ ...producer, errorCode: 0, producerEpoch: 1, transactionState: 'Ongoing' },
      ...{ transactionTimeoutMs: 1_000, transactionStartTimeMs: 100 },
      topics: [{ topic: 'orders', partitions: [0] }],
    };
    script.receive('DescribeTransactions', {}, 0)({ transactionStates: [{ ...right, ...wrong }] });
    expect(script.found).toEqual(expected);
  });
});

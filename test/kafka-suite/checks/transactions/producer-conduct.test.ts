import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { checkCommittedSends } from '../../../../src/kafka-suite/checks/transactions/producer-conduct.ts';
import { Script } from './script.ts';

const name = 'producer-ends-transaction-cleanly';
const signed = { transactionalId: 'p1', producerId: 8, producerEpoch: 0 };

function send(script: Script, api: string, body: object, machine = 'p1'): boolean {
  script.checks.onRequest.get(api)({ api, machine, atUs: 0, request: { ...signed, ...body } });
  return script.found.includes(name);
}

describe(name, () => {
  it.each([
    [errorCode.none, false],
    [errorCode.unknownTopicOrPartition, true],
  ])('a commit after code %i for the second offset: violation %s', (code, fails) => {
    const script = new Script();
    const partitions = [0, code].map((errorCode, partitionIndex) => ({
      errorCode,
      partitionIndex,
    }));
    const topics = [{ name: 'orders', partitions }];
    send(script, 'TxnOffsetCommit', { topics });
    script.receive('TxnOffsetCommit', { ...signed, groupId: 'g', topics: [] }, 5)({ topics });
    expect(send(script, 'EndTxn', { committed: true })).toBe(fails);
  });

  it("fails only the producer's own requests in an epoch that it has aborted", () => {
    const script = new Script();
    send(script, 'EndTxn', { committed: false });
    expect(send(script, 'EndTxn', { committed: false })).toBe(false);
    expect(send(script, 'AddPartitionsToTxn', { producerEpoch: 1 })).toBe(false);
    expect(send(script, 'AddPartitionsToTxn', {}, 'auditor')).toBe(false);
    expect(send(script, 'AddPartitionsToTxn', {})).toBe(true);
  });

  it.each([
    ['ok', [0], 0],
    ['fail', [], 0],
    ['ok', [], 1],
  ])(
    'a transaction that ends %s with %j acknowledged has %i violations',
    (outcome, acked, count) => {
      const places = new Map(acked.map((value) => [value, null]));
      const all = [{ ...signed, outcome, values: [0], places, endedUs: 0 }];
      const history = { transactions: { all }, sends: [{ value: 0 }] };
      const reported: unknown[] = [];
      checkCommittedSends({ history } as never, (property) => void reported.push(property));
      expect(reported).toHaveLength(count);
    },
  );
});

import { describe, expect, it } from 'vitest';
import type { BrokerContext } from '../../../src/kafka/broker/context.ts';
import {
  type Checked,
  verifyBatches,
} from '../../../src/kafka/broker/coordination/transactional-batches.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import type { ProducePartition } from '../../../src/kafka/replication/contract.ts';
import type { Verifying } from '../../../src/kafka/transaction/verifier.ts';
import { contextWith, ordersId, smallImage, standIn } from './ask.ts';

const records = [{ timestamp: 1, key: null, value: null, headers: [] }];
const part = (index: number, producerId = 5, transactional = true): ProducePartition => ({
  topicId: ordersId,
  topic: '',
  index,
  records: buildBatch({ records, producerId, producerEpoch: 2, baseSequence: 0, transactional }),
});

/** In partition 2 the transaction is open already; the coordinator answers `code`. */
function verified(version: number, batches: ProducePartition[], code = 0) {
  const asked: Verifying[] = [];
  const checked: Checked[] = [];
  const context = contextWith({
    image: smallImage(),
    replicas: standIn<BrokerContext['replicas']>({
      verificationOf: ({ index }) => (index === 2 ? null : { leaderEpoch: 1, logEnd: 9 }),
    }),
    verifier: {
      verify: (one, done) => {
        asked.push(one);
        done(() => code);
      },
    },
  });
  verifyBatches(context, version, 't', batches, (all) => checked.push(...all));
  return { asked, checked };
}

describe('transactional batches', () => {
  it.each([
    [11, false, {}],
    [12, true, { isFencedByEpoch: true }],
  ] as const)(
    'of version %i are verified for the first producer, where nothing is open',
    (version, adds, fencing) => {
      const batches = [part(0, 5, false), part(1), part(2), part(3, 6)];
      const partitions = [{ topic: 'orders', index: 1 }];
      expect(verified(version, batches)).toEqual({
        asked: [{ transactionalId: 't', producerId: 5, producerEpoch: 2, adds, partitions }],
        checked: batches.with(1, {
          ...part(1),
          verified: { leaderEpoch: 1, logEnd: 9, ...fencing },
        }),
      });
    },
  );

  it('cost no question where there are none, or their transaction is open', () => {
    for (const batches of [[part(0, 5, false)], [part(2)]]) {
      expect(verified(12, batches)).toEqual({ asked: [], checked: batches });
    }
  });

  it.each([
    ['producerFenced', 12, 'invalidProducerEpoch'],
    ['transactionAbortable', 10, 'invalidTxnState'],
    ['transactionAbortable', 11, 'transactionAbortable'],
    ['concurrentTransactions', 11, 'notEnoughReplicas'],
    ['concurrentTransactions', 12, 'concurrentTransactions'],
    ['networkException', 12, 'notEnoughReplicas'],
    ['coordinatorLoadInProgress', 12, 'notEnoughReplicas'],
    ['notCoordinator', 12, 'notEnoughReplicas'],
    ['invalidProducerIdMapping', 10, 'invalidProducerIdMapping'],
  ] as const)('that meet %s in version %i are told %s', (met, version, told) => {
    expect(verified(version, [part(0)], errorCode[met]).checked).toMatchObject([
      { code: errorCode[told] },
    ]);
  });
});

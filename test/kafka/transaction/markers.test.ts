import { expect, it } from 'vitest';
import type { writeTxnMarkersApi } from '../../../src/kafka/protocol/apis/27-write-txn-markers.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { RequestInput } from '../../../src/kafka/protocol/schema.ts';
import {
  type EndToTell,
  type MarkerParts,
  Markers,
} from '../../../src/kafka/transaction/markers.ts';
import { kafkaTransactionRules } from '../../../src/kafka/transaction/rules.ts';
import { ManualHost } from '../replication/manual-host.ts';

type Asked = RequestInput<typeof writeTxnMarkersApi>;

/** Partition 0 of `orders` is led by broker 1, partition 1 by broker 2. */
class Lab {
  readonly world = new ManualHost();
  readonly asked: { leader: number; answer: (code: number) => void }[] = [];
  isDone = false;

  constructor() {
    const topic = { partitions: [{ leader: 1 }, { leader: 2 }] };
    const channel = (leader: number) => ({
      send: (_: unknown, _version: number, { markers }: Asked, _timeoutUs: number, on: unknown) => {
        const { producerId, topics } = markers[0]!;
        const answer = (code: number): void => {
          const told = topics.map(({ name, partitionIndexes }) => ({
            name,
            partitions: partitionIndexes.map((partitionIndex) => ({
              partitionIndex,
              errorCode: code,
            })),
          }));
          (on as (answer: object) => void)({ markers: [{ producerId, topics: told }] });
        };
        this.asked.push({ leader, answer });
      },
    });
    const parts = {
      host: this.world.host,
      image: { topicsByName: new Map([['orders', topic]]) },
      channels: { to: channel },
      rules: kafkaTransactionRules,
      timeoutUs: 30_000_000,
    } as unknown as MarkerParts;
    const partitions = [0, 1].map((index) => ({ topic: 'orders', index }));
    const end = { producerId: 7, producerEpoch: 0, isCommit: true, coordinatorEpoch: 1 };
    new Markers(parts, { ...end, transactionVersion: 2, partitions } as EndToTell, () => {
      this.isDone = true;
    });
    this.world.advance(0);
  }
}

it('a marker that was refused is sent again though another leader is silent', () => {
  const lab = new Lab();
  const { asked, world } = lab;
  expect(asked.map(({ leader }) => leader)).toEqual([1, 2]);
  asked[0]!.answer(errorCode.notLeaderOrFollower);
  world.advance(100_000);
  expect(asked.map(({ leader }) => leader)).toEqual([1, 2, 1]);
  expect(lab.isDone).toBe(false);
});

it('it is done when each leader has answered', () => {
  const lab = new Lab();
  lab.asked[0]!.answer(errorCode.none);
  lab.world.advance(1_000_000);
  expect([lab.asked.length, lab.isDone]).toEqual([2, false]);
  lab.asked[1]!.answer(errorCode.none);
  lab.world.advance(0);
  expect(lab.isDone).toBe(true);
});

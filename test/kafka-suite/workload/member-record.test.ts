import { expect, it } from 'vitest';
import type { ConsumedRecord } from '../../../src/kafka/client/consume/consumer-types.ts';
import { MemberRecord } from '../../../src/kafka-suite/workload/member-record.ts';
import { GroupScene } from '../checks/group-scenes.ts';

it('a member goes on with the topic that was made anew, whatever it had fetched of the old one', () => {
  const scene = new GroupScene();
  const { history } = scene;
  const role = { history, now: () => 0, consumer: 1, nextSession: () => 1, topicId: () => 'old' };
  const record = new MemberRecord(role, scene.stay('m1'));
  const partition = { topic: 'orders', partition: 0 };
  const handOver = (topicId: string) =>
    record.polled([
      {
        ...partition,
        topicId,
        leaderEpoch: 0,
        offset: 0,
        timestamp: 0,
        key: null,
        value: null,
        headers: [],
      } as ConsumedRecord,
    ]);
  record.owns('assigned', [partition]);
  handOver('old');
  record.listeners().onTopicChange!('orders', 0, 'new');
  record.goesBack(handOver('old'));
  handOver('new');
  const told = history.groups.ownership.map(({ does, partitions: [name] }) => `${does} ${name}`);
  expect(told).toEqual(['assigned orders-0', 'revoked orders-0', 'assigned orders-0#2']);
});

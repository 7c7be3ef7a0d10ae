import { describe, expect, it } from 'vitest';
import type { Consumer } from '../../../../src/kafka/client/consume/consumer.ts';
import { fetchApi } from '../../../../src/kafka/protocol/apis/01-fetch.ts';
import { offsetForLeaderEpochApi } from '../../../../src/kafka/protocol/apis/23-offset-for-leader-epoch.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { isRequestOf } from '../../../../src/kafka/rpc/request.ts';
import { oddBatch } from '../../records/odd-batches.ts';
import { ConsumerLab, fromStart } from './consumer-lab.ts';

describe('a pause', () => {
  it('holds a partition back while others go on, and resuming leaves nothing out', async () => {
    const lab = new ConsumerLab(1, 2);
    await lab.open([0, 1].map((partition) => ({ topic: 't', partition, from: 0 })));
    lab.write(0, 'a');
    lab.write(1, 'b');
    await lab.cluster.runFor(1000);
    lab.consumer.pause([{ topic: 't', partition: 0 }]);
    lab.write(0, 'c');
    lab.write(1, 'd');
    await lab.cluster.runFor(2000);
    expect(lab.read).toEqual(['0@0=a', '1@0=b', '1@1=d']);
    lab.consumer.resume([{ topic: 't', partition: 0 }]);
    lab.write(0, 'e');
    await lab.cluster.runFor(1000);
    expect(lab.read.slice(3)).toEqual(['0@1=c', '0@2=e']);
  });

  it('of a partition whose records were about to be handed over keeps them for later', async () => {
    const lab = new ConsumerLab(1, 2);
    const read: string[] = [];
    lab.write(0, 'a');
    lab.write(1, 'b');
    await lab.open(
      [0, 1].map((partition) => ({ topic: 't', partition, from: 0 })),
      {
        onRecords: (topic, partition, records) => {
          if (read.length === 0) lab.consumer.pause([{ topic, partition: 1 - partition }]);
          read.push(`${partition}@${records[0]?.offset}`);
        },
      },
    );
    await lab.cluster.runFor(1000);
    expect(read).toEqual(['0@0']);
    lab.consumer.resume([{ topic: 't', partition: 1 }]);
    await lab.cluster.runFor(1000);
    expect(read).toEqual(['0@0', '1@0']);
  });

  it('of a partition whose records wait to be polled does not hold back others', async () => {
    const lab = new ConsumerLab(1, 2);
    lab.write(0, 'a');
    const client: { consumer?: Consumer } = {};
    await lab.cluster.client((kafka) => {
      client.consumer = kafka.consumer();
      client.consumer.assign([0, 1].map((partition) => ({ topic: 't', partition, from: 0 })));
    });
    await lab.cluster.runFor(1000);
    client.consumer?.pause([{ topic: 't', partition: 0 }]);
    lab.write(1, 'b');
    await lab.cluster.runFor(1000);
    expect(client.consumer?.poll().map(({ partition }) => partition)).toEqual([1]);
  });

  it('leaves what waits to be polled waiting', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a');
    const client: { consumer?: Consumer } = {};
    await lab.cluster.client((kafka) => {
      client.consumer = kafka.consumer();
      client.consumer.assign(fromStart);
    });
    await lab.cluster.runFor(1000);
    client.consumer!.pause([{ topic: 't', partition: 0 }]);
    expect(client.consumer!.poll()).toEqual([]);
    client.consumer!.resume([{ topic: 't', partition: 0 }]);
    expect(client.consumer!.poll()).toMatchObject([{ offset: 0 }]);
  });
});

describe('reading', () => {
  it('gives what is there and then what comes', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a', 'b');
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    expect(lab.read).toEqual(['0@0=a', '0@1=b']);
    lab.write(0, 'c');
    await lab.cluster.runFor(10);
    expect(lab.read.at(-1)).toBe('0@2=c');
    expect(lab.consumer.position('t', 0)).toBe(3);
    expect(lab.consumer.highWatermark('t', 0)).toBe(3);
  });

  it('begins at the end by default', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a');
    await lab.open([{ topic: 't', partition: 0 }]);
    await lab.cluster.runFor(100);
    lab.write(0, 'b');
    await lab.cluster.runFor(10);
    expect(lab.read).toEqual(['0@1=b']);
  });

  it('trims a batch that begins below the position', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a', 'b', 'c');
    await lab.open([{ topic: 't', partition: 0, from: 2 }]);
    await lab.cluster.runFor(100);
    expect(lab.read).toEqual(['0@2=c']);
  });

  it('asks for all partitions of a leader in one fetch, and waits at the broker when there is nothing', async () => {
    const lab = new ConsumerLab(1, 3);
    await lab.open([0, 1, 2].map((partition) => ({ topic: 't', partition, from: 0 })));
    await lab.cluster.runFor(5000);
    const fetches = lab.cluster.seen(fetchApi);
    expect(fetches.length).toBeLessThanOrEqual(11);
    expect(fetches[0]?.body.topics[0]?.partitions).toHaveLength(3);
  });

  it('has the next fetch on its way when records are handed over', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a');
    const link = lab.cluster.world.network.link('client', 'b0');
    let sentAtDelivery = 0;
    await lab.open(fromStart, {
      onRecords: () => {
        sentAtDelivery = link.segments;
      },
    });
    await lab.cluster.runFor(100);
    const offsets = lab.cluster
      .seen(fetchApi)
      .map(({ body }) => body.topics[0]?.partitions[0]?.fetchOffset);
    expect(offsets).toEqual([0, 1]);
    expect(sentAtDelivery).toBe(link.segments);
  });

  it('by polling fetches no more of a partition until its records are taken', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a', 'b');
    lab.write(0, 'c');
    await lab.cluster.client((client) => {
      const consumer = client.consumer();
      consumer.assign(fromStart);
      Object.assign(lab, { polled: consumer });
    });
    const { polled } = lab as unknown as { polled: Consumer };
    let woken = 0;
    polled.waitForRecords(() => woken++);
    await lab.cluster.runFor(3000);
    expect([woken, lab.cluster.seen(fetchApi).length]).toEqual([1, 1]);
    const first = polled.poll(1);
    expect(first.map(({ offset }) => offset)).toEqual([0]);
    expect(polled.position('t', 0)).toBe(1);
    await lab.cluster.runFor(1000);
    expect(lab.cluster.seen(fetchApi)).toHaveLength(1);
    expect(polled.poll().map(({ offset }) => offset)).toEqual([1, 2]);
    await lab.cluster.runFor(100);
    expect(lab.cluster.seen(fetchApi)).toHaveLength(2);
    expect(polled.poll()).toEqual([]);
  });

  it('goes elsewhere after a seek, and what was fetched before is void', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a', 'b', 'c');
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    lab.consumer.seek('t', 0, 1);
    await lab.cluster.runFor(600);
    expect(lab.read).toEqual(['0@0=a', '0@1=b', '0@2=c', '0@1=b', '0@2=c']);
    lab.consumer.seek('t', 0, 'latest');
    expect(lab.consumer.position('t', 0)).toBeNull();
    await lab.cluster.runFor(100);
    expect(lab.consumer.position('t', 0)).toBe(3);
  });

  it('stops on records that are damaged', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a');
    lab.cluster.log('t', 0).batches[0]!.bytes[65]! ^= 1;
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    expect([lab.read, lab.errors]).toEqual([[], ['corrupt-records']]);
  });
});

describe('an offset outside of the log', () => {
  it.each([
    ['earliest', '0@5=f'],
    ['latest', '0@6=g'],
  ] as const)('is reset to %s', async (autoOffsetReset, firstRead) => {
    const lab = new ConsumerLab();
    const { log } = lab.cluster.partition('t', 0);
    log.start = 5;
    lab.write(0, 'f');
    await lab.open([{ topic: 't', partition: 0, from: 2 }], { autoOffsetReset });
    await lab.cluster.runFor(100);
    lab.write(0, 'g');
    await lab.cluster.runFor(100);
    expect(lab.read[0]).toBe(firstRead);
    expect(lab.resets).toMatchObject([{ reason: 'out-of-range', from: 2 }]);
  });

  it('is an error without a policy, until a seek', async () => {
    const lab = new ConsumerLab();
    lab.write(0, 'a');
    const options = { autoOffsetReset: 'none' } as const;
    await lab.open([{ topic: 't', partition: 0, from: 9 }], options);
    await lab.cluster.runFor(2000);
    expect([lab.read, lab.errors]).toEqual([[], ['offset-out-of-range']]);
    lab.consumer.seek('t', 0, 0);
    await lab.cluster.runFor(100);
    expect(lab.read).toEqual(['0@0=a']);
  });
});

describe('a new leader', () => {
  it('is followed and asked whether its log agrees', async () => {
    const lab = new ConsumerLab(2);
    lab.write(0, 'a');
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    lab.cluster.moveLeader('t', 0, 1);
    lab.write(0, 'b');
    await lab.cluster.runFor(3000);
    expect(lab.read).toEqual(['0@0=a', '0@1=b']);
    expect(lab.cluster.seen(offsetForLeaderEpochApi)).toHaveLength(1);
    expect([lab.truncations, lab.resets]).toEqual([[], []]);
    expect(lab.cluster.requests.at(-1)?.node).toBe(1);
  });

  it('with a shorter log of the epoch read means truncation: reported, and read on from there', async () => {
    const lab = new ConsumerLab(2);
    lab.write(0, 'a');
    lab.write(0, 'b');
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    lab.cluster.log('t', 0).truncate(1);
    lab.cluster.moveLeader('t', 0, 1);
    lab.write(0, 'B');
    await lab.cluster.runFor(3000);
    expect(lab.truncations).toEqual([
      { topic: 't', partition: 0, position: 2, positionEpoch: 0, divergentOffset: 1 },
    ]);
    expect(lab.resets).toMatchObject([{ reason: 'truncated', from: 2, to: 1 }]);
    expect(lab.read).toEqual(['0@0=a', '0@1=b', '0@1=B']);
  });

  it('is waited for where a position is of a later epoch than the one that is known', async () => {
    const lab = new ConsumerLab(2);
    lab.write(0, 'a');
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    lab.consumer.seek('t', 0, 2, 1);
    await lab.cluster.runFor(300);
    lab.cluster.moveLeader('t', 0, 1);
    lab.write(0, 'b');
    lab.write(0, 'c');
    await lab.cluster.runFor(3000);
    expect([lab.truncations, lab.resets]).toEqual([[], []]);
    expect(lab.read).toEqual(['0@0=a', '0@2=c']);
  });

  it('that never comes was one of another topic: the position is found anew', async () => {
    const lab = new ConsumerLab(2);
    lab.write(0, 'a');
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    lab.consumer.seek('t', 0, 2, 1);
    await lab.cluster.runFor(60_000);
    lab.write(0, 'b');
    await lab.cluster.runFor(3000);
    expect(lab.read).toEqual(['0@0=a', '0@1=b']);
  });

  it('and truncation without a reset policy stops the partition', async () => {
    const lab = new ConsumerLab(2);
    lab.write(0, 'a');
    lab.write(0, 'b');
    await lab.open(fromStart, { autoOffsetReset: 'none' });
    await lab.cluster.runFor(100);
    lab.cluster.log('t', 0).truncate(1);
    lab.cluster.moveLeader('t', 0, 1);
    await lab.cluster.runFor(3000);
    expect(lab.errors).toEqual(['log-truncated']);
  });

  it('is read from as soon as it is known, though a fetch hangs at the old one', async () => {
    const lab = new ConsumerLab(2);
    lab.write(0, 'a');
    await lab.open(fromStart, {}, { metadataMaxAgeMs: 1000 });
    await lab.cluster.runFor(100);
    lab.cluster.intercept = (request, node) => node === 0 && request.api.key === fetchApi.key;
    await lab.cluster.runFor(600);
    lab.cluster.moveLeader('t', 0, 1);
    lab.write(0, 'b');
    await lab.cluster.runFor(2000);
    expect(lab.read).toEqual(['0@0=a', '0@1=b']);
  });

  it('is found when the old one is silent', async () => {
    const lab = new ConsumerLab(3);
    lab.write(0, 'a');
    await lab.open(fromStart);
    await lab.cluster.runFor(100);
    lab.cluster.world.machine('b0').powerLoss();
    lab.cluster.moveLeader('t', 0, 1);
    lab.write(0, 'b');
    await lab.cluster.runFor(45_000);
    expect(lab.read).toEqual(['0@0=a', '0@1=b']);
  });
});

describe('a topic made again under its name', () => {
  it('is read by its new id, without the old epochs (KAFKA-12257)', async () => {
    const lab = new ConsumerLab();
    lab.cluster.partition('t', 0).epoch = 7;
    lab.write(0, 'a');
    const changes: unknown[] = [];
    await lab.open(fromStart, { onTopicChange: (...change) => changes.push(change) });
    await lab.cluster.runFor(100);
    lab.cluster.addTopic('t', 1, 'AAAAAAAAAAAAAAAAAAAAAg');
    lab.write(0, 'x', 'y');
    await lab.cluster.runFor(5000);
    expect(changes).toEqual([['t', 0, 'AAAAAAAAAAAAAAAAAAAAAg']]);
    expect(lab.read).toEqual(['0@0=a', '0@1=y']);
    expect(lab.truncations).toEqual([]);
    expect(lab.cluster.seen(offsetForLeaderEpochApi)).toEqual([]);
  });

  it('is told of also where it comes while a partition waits for its position', async () => {
    const lab = new ConsumerLab();
    const changes: unknown[] = [];
    const onTopicChange = (...change: unknown[]): void => void changes.push(change);
    await lab.open(fromStart, { onTopicChange }, { metadataMaxAgeMs: 500 });
    await lab.cluster.runFor(100);
    lab.consumer.assign([]);
    lab.consumer.assign([{ topic: 't', partition: 0, waits: true }]);
    lab.cluster.addTopic('t', 1, 'AAAAAAAAAAAAAAAAAAAAAg');
    await lab.cluster.runFor(1000);
    expect(changes).toEqual([]);
    lab.consumer.seek('t', 0, 0);
    await lab.cluster.runFor(100);
    expect(changes).toEqual([['t', 0, 'AAAAAAAAAAAAAAAAAAAAAg']]);
  });
});

describe('a consumer with a rack (KIP-392)', () => {
  it('reads from the replica that the leader names; what that one lacks the leader has', async () => {
    const lab = new ConsumerLab(2);
    const near = 1;
    const asked: number[] = [];
    lab.cluster.intercept = (request, node) => {
      if (!isRequestOf(request, fetchApi)) return false;
      asked.push(node);
      // First it is sent there, then finds nothing there, and is served by the leader.
      if (asked.length > 2) return false;
      expect(request.body.rackId).toBe('east');
      const { topic, topicId } = request.body.topics[0]!;
      const answer =
        node === near
          ? { errorCode: errorCode.offsetOutOfRange }
          : { errorCode: 0, preferredReadReplica: near };
      const partitions = [{ partitionIndex: 0, highWatermark: 2, records: null, ...answer }];
      request.respond({ responses: [{ topic, topicId, partitions }] });
      return true;
    };
    lab.write(0, 'a', 'b');
    await lab.open(fromStart, { clientRack: 'east' });
    await lab.cluster.runFor(1_000);
    expect(lab.read).toEqual(['0@0=a', '0@1=b']);
    expect(lab.resets).toEqual([]);
    expect(asked.slice(0, 3)).toEqual([0, near, 0]);
  });
});

describe('polling', () => {
  const t0 = [{ topic: 't', partition: 0 }];

  it('gives whole records, and tells how far they are handed over and fetched', async () => {
    const { consumer, cluster } = await ConsumerLab.polling(1);
    const fetched = { fetched: 3, fetchedEpoch: 1 };
    expect(consumer.consumed('t', 0)).toEqual({ ...fetched, handedOut: 0, handedOutEpoch: -1 });
    const record = { timestamp: 1, key: null, value: Uint8Array.of(97), headers: [] };
    const place = { ...t0[0], topicId: cluster.topics.get('t')?.id, offset: 0, leaderEpoch: 0 };
    expect(consumer.poll(1)).toEqual([{ ...record, ...place }]);
    expect(consumer.consumed('t', 0)).toEqual({ ...fetched, handedOut: 1, handedOutEpoch: 0 });
    expect(consumer.poll().map(({ leaderEpoch }) => leaderEpoch)).toEqual([0, 1]);
    expect(consumer.consumed('t', 0)).toEqual({ ...fetched, handedOut: 3, handedOutEpoch: 1 });
    consumer.seek('t', 0, 'earliest');
    expect(consumer.consumed('t', 0)).toBeNull();
  });

  it('asks a leader again only when all that came from it is taken', async () => {
    const { consumer, cluster } = await ConsumerLab.polling(2);
    for (const fetches of [1, 2]) {
      expect(consumer.poll(3).map(({ offset }) => offset)).toEqual([0, 1, 2]);
      await cluster.runFor(100);
      expect(cluster.seen(fetchApi)).toHaveLength(fetches);
    }
  });

  it('wakes who waits once, in a later event, and not for what is paused', async () => {
    const { consumer, cluster } = await ConsumerLab.polling(2);
    let woken = 0;
    consumer.waitForRecords(() => woken++);
    expect(woken).toBe(0);
    consumer.pause(t0);
    consumer.poll();
    consumer.waitForRecords(() => woken++);
    await cluster.runFor(1000);
    expect([woken, consumer.hasRecords, consumer.isPaused('t', 0)]).toEqual([1, false, true]);
    consumer.resume(t0);
    await cluster.runFor(1);
    expect([woken, consumer.hasRecords, consumer.isPaused('t', 0)]).toEqual([2, true, false]);
  });

  it.each<[string, (consumer: Consumer) => void]>([
    ['a hold', (consumer) => consumer.hold(t0)],
    ['a seek', (consumer) => consumer.seek('t', 0, 3)],
    ['a seek to the end', (consumer) => consumer.seek('t', 0, 'latest')],
    ['a close', (consumer) => consumer.close()],
  ])('gives nothing of what was fetched before %s', async (_, act) => {
    const { consumer } = await ConsumerLab.polling(1);
    act(consumer);
    expect(consumer.poll()).toEqual([]);
  });
});

describe('another assignment', () => {
  it('keeps positions unless it names them; a new partition may wait for a seek', async () => {
    const lab = new ConsumerLab(1, 4);
    const of = (partition: number) => ({ topic: 't', partition });
    for (const partition of [0, 1, 2, 3]) lab.write(partition, 'a');
    await lab.open([0, 1, 2].map(of), { autoOffsetReset: 'none' });
    await lab.cluster.runFor(100);
    expect(lab.read.splice(0)).toEqual(['0@0=a', '1@0=a', '2@0=a']);
    lab.consumer.assign([
      { ...of(0), waits: true },
      { ...of(1), from: 0 },
      { ...of(3), waits: true },
    ]);
    for (const partition of [0, 2]) lab.write(partition, 'b');
    await lab.cluster.runFor(1000);
    expect(lab.read).toEqual(['0@1=b', '1@0=a']);
    expect([lab.consumer.position('t', 3), lab.consumer.consumed('t', 3)]).toEqual([null, null]);
    expect(() => lab.consumer.position('t', 2)).toThrow('t-2 is not assigned');
  });
});

describe('an application that is handed records', () => {
  const t1 = [{ topic: 't', partition: 1 }];

  it.each<[string, (consumer: Consumer) => void, string[]]>([
    ['closes', (consumer) => consumer.close(), []],
    ['holds the other partition', (consumer) => consumer.hold(t1), []],
    ['gives it away', (consumer) => consumer.assign([{ topic: 't', partition: 0 }]), []],
    ['seeks in it', (consumer) => consumer.seek('t', 1, 1), ['1@1']],
  ])('and %s gets nothing stale from the same fetch', async (_, act, then) => {
    const lab = new ConsumerLab(1, 2);
    const read: string[] = [];
    for (const partition of [0, 1]) lab.write(partition, 'a', 'b');
    await lab.open(
      [0, 1].map((partition) => ({ topic: 't', partition, from: 0 })),
      {
        onRecords: (_topic, partition, records) => {
          if (read.push(`${partition}@${records[0]?.offset}`) === 1) act(lab.consumer);
        },
      },
    );
    await lab.cluster.runFor(1500);
    expect(read).toEqual(['0@0', ...then]);
  });

  it.each([
    ['stays', ['corrupt-records'], { handedOut: 1, fetched: 1, handedOutEpoch: 0 }],
    ['seeks', [], { handedOut: 2, fetched: 2 }],
  ])('and %s is told %o of a bad batch behind them', async (what, errors, consumed) => {
    const lab = await ConsumerLab.aboutToFetch({
      onRecords: () => what === 'seeks' && lab.consumer.seek('t', 0, 2),
    });
    lab.cluster.log('t', 0).append(oddBatch({ records: [{}], attributes: 7 }), 1);
    await lab.cluster.runFor(100);
    expect([lab.errors, lab.consumer.consumed('t', 0)]).toMatchObject([errors, consumed]);
  });
});

it('a seek upon an error holds for another partition of the same fetch', async () => {
  const lab = new ConsumerLab(1, 2);
  lab.write(1, 'a', 'b', 'c');
  await lab.open(
    [9, 2].map((from, partition) => ({ topic: 't', partition, from })),
    { autoOffsetReset: 'none', onError: () => lab.consumer.seek('t', 1, 0) },
  );
  await lab.cluster.runFor(1000);
  expect(lab.read).toEqual(['1@0=a', '1@1=b', '1@2=c']);
});

describe('a consumer that polls', () => {
  it('fetches nothing of a paused partition, and serves it first once it is back', async () => {
    const { consumer, cluster } = await ConsumerLab.polling(2);
    const t1 = [{ topic: 't', partition: 1 }];
    consumer.poll(3);
    consumer.seek('t', 0, 0);
    consumer.pause(t1);
    await cluster.runFor(100);
    expect(cluster.seen(fetchApi)[1]?.body.topics[0]?.partitions).toMatchObject([{ partition: 0 }]);
    consumer.resume(t1);
    expect(consumer.poll(4).map(({ partition }) => partition)).toEqual([1, 1, 1, 0]);
  });

  it('is not woken by answers without records', async () => {
    const lab = await ConsumerLab.polling(1);
    lab.consumer.poll();
    let woken = 0;
    lab.consumer.waitForRecords(() => woken++);
    await lab.cluster.runFor(1200);
    expect(woken).toBe(0);
    lab.write(0, 'd');
    await lab.cluster.runFor(10);
    lab.consumer.poll();
    lab.write(0, 'e');
    await lab.cluster.runFor(10);
    expect(woken).toBe(1);
  });

  it('knows no epochs of a topic that was made anew', async () => {
    const { consumer, cluster } = await ConsumerLab.polling(1);
    consumer.poll();
    cluster.addTopic('t', 1, 'AAAAAAAAAAAAAAAAAAAAAg');
    cluster.log('t', 0).start = 3;
    await cluster.runFor(1000);
    const epochs = { handedOutEpoch: -1, fetchedEpoch: -1 };
    expect(consumer.consumed('t', 0)).toEqual({ handedOut: 3, fetched: 3, ...epochs });
  });
});

it('each leader is asked for its own partitions, one that comes late too', async () => {
  const lab = new ConsumerLab(2, 2);
  lab.cluster.partition('t', 1).leader = -1;
  for (const partition of [0, 1]) lab.write(partition, 'a');
  await lab.open([0, 1].map((partition) => ({ topic: 't', partition, from: 0 })));
  await lab.cluster.runFor(300);
  lab.cluster.moveLeader('t', 1, 1);
  await lab.cluster.runFor(1500);
  expect(lab.read).toEqual(['0@0=a', '1@0=a']);
});

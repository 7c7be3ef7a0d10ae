import { describe, expect, it } from 'vitest';
import { emptyDelta } from '../../../src/kafka/metadata/image.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { Bench, fencing, topicId } from './bench.ts';

const codes = (results: readonly { errorCode: number }[]) => results.map((one) => one.errorCode);
const leading = (minInsyncReplicas = 1) =>
  new Bench({ topic: { minInsyncReplicas } }).start().create({});

describe('the ISR', () => {
  const answerOf = (bench: Bench, isr: number[], code = 0) => ({
    throttleTimeMs: 0,
    errorCode: 0,
    topics: [
      {
        topicId,
        partitions: [
          {
            partitionIndex: 0,
            errorCode: code,
            leaderId: 1,
            leaderEpoch: 0,
            isr,
            leaderRecoveryState: 0,
            partitionEpoch: (bench.partition.leader?.partitionEpoch ?? 0) + 1,
          },
        ],
      },
    ],
  });

  it('loses a member that lags, which moves the high watermark once it is committed', () => {
    const bench = leading();
    const results = bench.produce(-1);
    for (let second = 0; second < 50; second++) {
      bench.follow(2, 1);
      bench.world.advance(1_000_000);
    }
    expect(bench.proposals).toHaveLength(1);
    const [proposal] = bench.proposals;
    expect(proposal?.request).toMatchObject({
      brokerId: 1,
      brokerEpoch: 101,
      topics: [
        {
          topicId,
          partitions: [
            {
              partitionIndex: 0,
              leaderEpoch: 0,
              partitionEpoch: 0,
              newIsrWithEpochs: [
                { brokerId: 1, brokerEpoch: 101 },
                { brokerId: 2, brokerEpoch: 102 },
              ],
            },
          ],
        },
      ],
    });
    expect(bench.partition.highWatermark).toBe(0);
    proposal?.done(answerOf(bench, [1, 2]), null);
    expect(bench.partition.highWatermark).toBe(1);
    expect(codes(results)).toEqual([errorCode.requestTimedOut]);
  });

  it.each([
    ['waits for a follower that is about to join', 103, 0],
    ['does not wait for a life of it that metadata does not know', 200, 1],
  ])('%s', (_, replicaEpoch, highWatermark) => {
    const bench = new Bench({}).start().create({ replicas: [1, 2, 3], isr: [1] });
    // While one proposal is under way, the next has to wait.
    bench.follow(2, 0);
    bench.fetch({ replicaId: 3, replicaEpoch }, { fetchOffset: 0, currentLeaderEpoch: 0 });
    bench.produce(1);
    bench.follow(2, 1);
    expect(bench.partition.highWatermark).toBe(highWatermark);
  });

  it('stays without a member that lags, also where too few are left to commit what that lacks', () => {
    const bench = new Bench({ topic: { minInsyncReplicas: 2 } })
      .start()
      .create({ replicas: [1, 2] });
    bench.follow(2, 0);
    bench.produce(1);
    for (let second = 0; second < 50; second++) bench.world.advance(1_000_000);
    expect(bench.proposals).toHaveLength(1);
    bench.proposals[0]?.done(answerOf(bench, [1]), null);
    bench.tell(bench.change({ isr: [1] }));
    bench.world.advance(1_000_000);
    expect(bench.proposals).toHaveLength(1);
    expect(codes(bench.produce(-1))).toEqual([errorCode.notEnoughReplicas]);
  });

  it('gains a follower that caught up; the answer and the metadata after it are one change', () => {
    const bench = new Bench().start().create({ isr: [1, 2] });
    bench.follow(3, 0);
    expect(bench.partition.leader?.maximalIsr).toEqual([1, 2, 3]);
    bench.world.advance(0);
    bench.proposals[0]?.done(answerOf(bench, [1, 2, 3]), null);
    expect(bench.partition.leader?.committedIsr).toEqual([1, 2, 3]);
    bench.tell(bench.change({ isr: [1, 2, 3] }));
    expect(bench.partition.leader?.partitionEpoch).toBe(1);
    expect(bench.observations.filter((one) => one.kind === 'isr-changed')).toHaveLength(2);
  });

  it('is proposed again until the controller says what became of it', () => {
    const bench = new Bench().start().create({ isr: [1, 2] });
    bench.follow(3, 0);
    bench.world.advance(0);
    bench.proposals[0]?.done(null, 'disconnected');
    bench.world.advance(49_000);
    expect(bench.proposals).toHaveLength(1);
    bench.world.advance(1000);
    expect(bench.proposals).toHaveLength(2);
    bench.proposals[1]?.done(answerOf(bench, [], errorCode.notController), null);
    bench.world.advance(50_000);
    expect(bench.proposals).toHaveLength(3);
    bench.proposals[2]?.done(answerOf(bench, [], errorCode.ineligibleReplica), null);
    bench.world.advance(1_000_000);
    expect(bench.proposals).toHaveLength(3);
    expect(bench.partition.leader?.maximalIsr).toEqual([1, 2]);
  });

  it('waits no longer for a replica whose addition was refused', () => {
    const bench = new Bench().start().create({ isr: [1, 2] });
    bench.follow(3, 0);
    bench.world.advance(0);
    const results = bench.produce(-1);
    bench.follow(2, 1);
    bench.tell(fencing(3));
    expect(results).toEqual([]);
    bench.proposals[0]?.done(answerOf(bench, [], errorCode.ineligibleReplica), null);
    expect([bench.partition.highWatermark, results.length]).toEqual([1, 1]);
  });

  it('keeps an addition whose fate is not known until metadata tells', () => {
    const bench = new Bench().start().create({ isr: [1, 2] });
    bench.follow(3, 0);
    bench.world.advance(0);
    bench.proposals[0]?.done(answerOf(bench, [], errorCode.invalidUpdateVersion), null);
    bench.world.advance(10_000_000);
    expect(bench.proposals).toHaveLength(1);
    expect(bench.partition.leader?.maximalIsr).toEqual([1, 2, 3]);
    bench.tell(bench.change({ isr: [1] }));
    expect(bench.partition.leader?.maximalIsr).toEqual([1]);
  });

  it('shrinks and has to be larger from now on: nobody commits alone who hears of both at once', () => {
    const bench = leading(1);
    const results = bench.produce(-1);
    const name = 'min.insync.replicas';
    const body = { resourceType: 2, resourceName: 'orders', name, value: '2' };
    bench.tell({ type: 'config', body }, bench.change({}), bench.change({ isr: [1] }));
    expect([bench.partition.highWatermark, results]).toEqual([0, []]);
  });

  it('may be smaller from now on: who hears that first, and leads no more, commits nothing', () => {
    const bench = leading(2);
    const results = bench.produce(-1);
    bench.tell(bench.change({ isr: [1] }));
    expect(results).toEqual([]);
    const name = 'min.insync.replicas';
    const body = { resourceType: 2, resourceName: 'orders', name, value: '1' };
    const { image } = bench;
    image.apply(bench.change({ isr: [2], leader: 2 }), image.appliedOffset + 1);
    image.apply({ type: 'config', body }, image.appliedOffset + 1);
    // Of much news the partitions come later.
    bench.manager.onMetadata(image, { ...emptyDelta(), configs: new Set(['orders']) });
    expect(codes(results)).toEqual([errorCode.notLeaderOrFollower]);
  });

  it('changes of several partitions travel in one request, one request at a time', () => {
    const bench = new Bench().start().create({ isr: [1] }, { index: 1, isr: [1] });
    const ask = (index: number, id: number) => ({
      topicId,
      topic: '',
      index,
      currentLeaderEpoch: 0,
      fetchOffset: 0,
      lastFetchedEpoch: -1,
      logStartOffset: 0,
      maxBytes: 1000,
      id,
    });
    bench.fetch({ replicaId: 2, replicaEpoch: 102, partitions: [ask(0, 2), ask(1, 2)] });
    bench.world.advance(0);
    expect(bench.proposals[0]?.request.topics[0]?.partitions).toHaveLength(2);
    bench.world.advance(1_000_000);
    expect(bench.proposals).toHaveLength(1);
  });

  const proposing = (): Bench => {
    const bench = new Bench().start().create({ isr: [1] }, { index: 1, isr: [1] });
    bench.follow(2, 0);
    return bench;
  };
  const proposed = ({ proposals }: Bench) =>
    proposals.map(({ request }) => request.topics[0]?.partitions.map((one) => one.partitionIndex));

  it.each([
    ['at once behind an answer', 0, {}, [[0], [1]], [1]],
    ['later, with what failed', 0, { errorCode: errorCode.notController }, [[0]], [1, 0]],
    ['later, with what the answer left out', 0, { topics: [] }, [[0]], [1, 0]],
    ['later, with what may have been applied', errorCode.requestTimedOut, {}, [[0]], [1, 0]],
  ])('changes that came meanwhile are proposed %s', (_, code, whole, atOnce, next) => {
    const bench = proposing();
    bench.world.advance(0);
    bench.fetch({ replicaId: 2, replicaEpoch: 102 }, { index: 1 });
    bench.world.advance(0);
    expect(proposed(bench)).toEqual([[0]]);
    bench.proposals[0]?.done({ ...answerOf(bench, [1, 2], code), ...whole }, null);
    bench.world.advance(0);
    expect(proposed(bench)).toEqual(atOnce);
    bench.world.advance(50_000);
    expect(proposed(bench)).toEqual([[0], next]);
  });

  it.each([
    ['metadata has overtaken it', (bench: Bench) => bench.tell(bench.change({ isr: [1, 3] }))],
    ['another leads', (bench: Bench) => bench.tell(bench.change({ leader: 2 }))],
    ['the broker has shut down', (bench: Bench) => bench.manager.shutdown()],
  ])('is not proposed, nor proposed again, once %s', async (_, end) => {
    const [waiting, sent] = [proposing(), proposing()];
    await sent.run();
    for (const bench of [waiting, sent]) await end(bench);
    sent.proposals[0]?.done(null, 'disconnected');
    for (const bench of [waiting, sent]) await bench.run(50);
    expect([proposed(waiting), proposed(sent)]).toEqual([[], [[0]]]);
  });

  it('gains, behind an answer, who caught up while the proposal was under way', () => {
    const bench = proposing();
    bench.follow(3, 0);
    bench.world.advance(0);
    bench.proposals[0]?.done(answerOf(bench, [1, 2]), null);
    expect(bench.partition.leader?.proposal).toMatchObject({ isr: [1, 2, 3], partitionEpoch: 1 });
  });

  it('a leader from outside ISR and ELR reports that it has recovered (KIP-704)', () => {
    const bench = new Bench().start().create({ isr: [1], recovering: true });
    bench.world.advance(0);
    expect(bench.proposals[0]?.request.topics[0]?.partitions[0]).toMatchObject({
      newIsrWithEpochs: [{ brokerId: 1 }],
      leaderRecoveryState: 0,
    });
  });

  it('is looked at twice per lag time, which also ends the wait for one about to join', () => {
    const bench = new Bench({ node: { replicaLagTimeMaxMs: 1000 } }).start();
    bench.create({ isr: [1] }, { index: 1, leader: 2 });
    for (const id of [2, 3]) bench.follow(id, 0);
    const results = bench.produce(-1);
    bench.follow(2, 1);
    bench.world.advance(1_499_999);
    expect(results).toEqual([]);
    bench.world.advance(1);
    expect(codes(results)).toEqual([0]);
  });

  it('is proposed with the next change at once where what failed was overtaken', () => {
    const bench = proposing();
    bench.world.advance(0);
    bench.tell(bench.change({ isr: [1, 3] }));
    bench.fetch({ replicaId: 2, replicaEpoch: 102 }, { index: 1 });
    bench.proposals[0]?.done(null, 'disconnected');
    bench.world.advance(0);
    expect(proposed(bench)).toEqual([[0], [1]]);
    expect(bench.world.logged).toEqual(['debug: AlterPartition failed: disconnected']);
  });
});

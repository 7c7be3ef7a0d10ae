import { describe, expect, it } from 'vitest';
import { ProducerIdentity } from '../../../../src/kafka/client/produce/producer-identity.ts';
import { initProducerIdApi } from '../../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { FakeCluster } from '../fake-cluster.ts';
import { partsOn } from '../parts-on.ts';
import { ProducerLab } from './producer-lab.ts';

const given = (errorCode: number, producerEpoch = 0) => ({
  errorCode,
  producerId: 7,
  producerEpoch,
});

describe('a producer id', () => {
  it('is asked for ever more seldom, and anew when its epochs are used up', async () => {
    const cluster = new FakeCluster();
    const { settings, control } = await partsOn(cluster);
    const busy = given(errorCode.coordinatorLoadInProgress);
    cluster.answer(initProducerIdApi, 'hang up', busy, given(0, 32_766), busy);
    const told: unknown[] = [];
    const identity = new ProducerIdentity(settings, control, () => told.push(identity.current));
    identity.ensure();
    identity.ensure();
    await cluster.runFor(1000);
    const first = identity.current!;
    identity.renew(first);
    identity.renew(first);
    expect(identity.current).toEqual({ id: 7, epoch: 32_767 });
    identity.renew(identity.current!);
    await cluster.runFor(1000);
    expect(told).toEqual([
      { id: 7, epoch: 32_766 },
      { id: 1000, epoch: 0 },
    ]);
    expect(cluster.pausesMs(initProducerIdApi)).toEqual([100, 200, 800, 100]);
  });

  it.each([
    [5, 'failed broker CLUSTER_AUTHORIZATION_FAILED'],
    [-1, 'failed unsupported-version'],
  ])('that is refused (version %i) fails what waits and what follows', async (version, told) => {
    const lab = await ProducerLab.open({});
    lab.cluster.maxVersions.set(initProducerIdApi.key, version);
    lab.cluster.answer(initProducerIdApi, given(errorCode.clusterAuthorizationFailed));
    for (const value of ['a', 'b']) {
      lab.send(value);
      await lab.cluster.runFor(100);
    }
    expect(lab.outcomes).toEqual([told, told]);
  });
});

describe('asking for a producer id', () => {
  async function asking() {
    const cluster = new FakeCluster();
    const { settings, control } = await partsOn(cluster);
    const told: unknown[] = [];
    const identity = new ProducerIdentity(settings, control, () => told.push(identity.current));
    identity.ensure();
    return { cluster, identity, told };
  }

  it('goes on until a broker is there, and ends with the answer', async () => {
    const { cluster, identity, told } = await asking();
    cluster.world.machine('b0').crash();
    await cluster.runFor(500);
    cluster.world.machine('b0').restart();
    for (let i = 0; i < 2; i++) {
      await cluster.runFor(2000);
      identity.ensure();
    }
    expect(told).toEqual([{ id: 1000, epoch: 0 }]);
    expect(cluster.seen(initProducerIdApi)).toMatchObject([{ body: { transactionalId: null } }]);
  });

  it('ends for good with a refusal', async () => {
    const { cluster, identity, told } = await asking();
    cluster.answer(initProducerIdApi, given(errorCode.clusterAuthorizationFailed));
    await cluster.runFor(100);
    identity.ensure();
    await cluster.runFor(1000);
    expect(told).toEqual([null]);
  });

  it.each([
    ['while it connects', 1, 0],
    ['while its request is out', 5, 1],
    ['between attempts', 50, 1],
  ])('ends with a close %s', async (_, ms, requests) => {
    const { cluster, identity, told } = await asking();
    cluster.answer(initProducerIdApi, given(ms === 50 ? errorCode.coordinatorLoadInProgress : 0));
    await cluster.runFor(ms);
    identity.close();
    await cluster.runFor(2000);
    expect([told, cluster.seen(initProducerIdApi).length]).toEqual([[], requests]);
  });
});

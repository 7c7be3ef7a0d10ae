import { describe, expect, it } from 'vitest';
import type { BrokerConnection } from '../../../../src/kafka/client/connect/connection.ts';
import { endpointOf } from '../../../../src/kafka/client/connect/connection-pool.ts';
import { ControlPlane } from '../../../../src/kafka/client/metadata/control-plane.ts';
import { MetadataCache } from '../../../../src/kafka/client/metadata/metadata-cache.ts';
import { resolveSettings } from '../../../../src/kafka/client/settings.ts';
import { metadataApi } from '../../../../src/kafka/protocol/apis/03-metadata.ts';
import { FakeCluster } from '../fake-cluster.ts';
import { broker, partsOn } from '../parts-on.ts';

it('finds the only broker that is up, though it failed more often than the others', async () => {
  const cluster = new FakeCluster(3);
  const [b0, b1, b2] = ['b0', 'b1', 'b2'].map((name) => cluster.world.machine(name));
  const bootstrap = [b0, b1, b2].map((machine) => ({ host: machine!.name, port: 9092 }));
  const reached: string[] = [];
  b2!.crash();
  await cluster.client((_, host) => {
    const settings = resolveSettings({ host, clientId: 'test', bootstrap });
    const plane = new ControlPlane(settings, new MetadataCache(settings.rules));
    const every = (ms: number, times: number, work: () => void): void => {
      for (let i = 1; i <= times; i++) host.timers.after(i * ms * 1_000, work);
    };
    every(1_000, 20, () => plane.to(endpointOf(bootstrap[2]!), () => {}));
    host.timers.after(22_000_000, () => {
      every(1_300, 4, () =>
        plane.any((connection) => {
          if (connection !== null) reached.push(connection.address.host);
        }),
      );
    });
  });
  await cluster.runFor(21_000);
  b0!.crash();
  b1!.crash();
  b2!.restart();
  await cluster.runFor(7_000);
  expect(new Set(reached)).toEqual(new Set(['b2']));
});

describe('any broker', () => {
  /** Brokers 0 and 1 are known; the bootstrap address is that of 2. */
  async function choosing() {
    const cluster = new FakeCluster(3);
    const { control, updater } = await partsOn(cluster, { bootstrap: [broker(2)] });
    const brokers = [0, 1].map((nodeId) => ({ nodeId, ...broker(nodeId) }));
    cluster.answer(metadataApi, { brokers, topics: [] });
    updater.request();
    await cluster.runFor(10);
    const reach = async (node: number) => {
      const found: (BrokerConnection | null)[] = [];
      control.to(endpointOf(broker(node)), (connection) => found.push(connection));
      await cluster.runFor(10);
      return found[0];
    };
    const chosen = () => {
      const hosts = new Set<string | undefined>();
      for (let i = 0; i < 20; i++) control.any((connection) => hosts.add(connection?.address.host));
      return [...hosts].sort();
    };
    return { cluster, reach, chosen };
  }

  it('is a known one that is ready, failed least and has least to do, else by chance', async () => {
    const { cluster, reach, chosen } = await choosing();
    const b0 = await reach(0);
    expect(chosen()).toEqual(['b0']);
    const b1 = await reach(1);
    expect(chosen()).toEqual(['b0', 'b1']);
    cluster.answer(metadataApi, 'silence');
    b0?.send(metadataApi, 1, { topics: [] }, 1e6, () => {});
    expect(chosen()).toEqual(['b1']);
    b1?.noteFailure();
    expect(chosen()).toEqual(['b0']);
  });

  it('is one of the bootstrap addresses only when all known ones have failed', async () => {
    const { cluster, reach, chosen } = await choosing();
    for (const node of [0, 1]) {
      expect(chosen()).not.toContain('b2');
      cluster.world.machine(`b${node}`).crash();
      await cluster.runFor(10);
      expect(await reach(node)).toBeNull();
    }
    expect(chosen()).toEqual(['b2']);
  });
});

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { untilReady } from '../../src/cli/serve/readiness.ts';
import { FilesCluster } from '../real/files-cluster.ts';

let cluster: FilesCluster;

beforeAll(async () => {
  cluster = await FilesCluster.start();
});

afterAll(() => cluster.remove());

const ids = [1, 2, 3];
const layoutOf = (clusterId: string) => ({ clusterId, brokers: 3, port: cluster.brokers[0]!.port });

describe('readiness', () => {
  it('is each broker’s own answer', async () => {
    expect(await untilReady(layoutOf(cluster.clusterId), ids, () => false)).toBe(true);
    await cluster.stop(3);
    let asked = 0;
    expect(await untilReady(layoutOf(cluster.clusterId), ids, () => asked++ > 5)).toBe(false);
    cluster.start(3);
    expect(await untilReady(layoutOf(cluster.clusterId), ids, () => false)).toBe(true);
  });

  it('is not what another cluster answers on the same ports', async () => {
    let asked = 0;
    expect(await untilReady(layoutOf('another-cluster-id-xxx'), ids, () => asked++ > 8)).toBe(
      false,
    );
  });
});

import type { FakeCluster } from './fake-cluster.ts';

export const nothing = { connections: 0, events: 0 };

/** What would keep the client's process alive, once what is on the wire has arrived. */
export async function leftBehind(cluster: FakeCluster): Promise<typeof nothing> {
  const { world } = cluster;
  await cluster.runFor(10);
  const ends = [...world.network.node('client')!.ends];
  const connections = ends.filter(({ state }) => state === 'open').length;
  const before = world.events;
  await cluster.runFor(400_000);
  return { connections, events: world.events - before };
}

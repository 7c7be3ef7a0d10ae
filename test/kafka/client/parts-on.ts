import type { ClientParts } from '../../../src/kafka/client/client-parts.ts';
import { clientParts } from '../../../src/kafka/client/client-parts.ts';
import type { ClientOptions } from '../../../src/kafka/client/settings.ts';
import type { FakeCluster } from './fake-cluster.ts';

/** What the users of a client share, for a test that drives it directly. */
export async function partsOn(cluster: FakeCluster, options: Partial<ClientOptions> = {}) {
  const made: ClientParts[] = [];
  await cluster.client((_, host) => {
    made.push(clientParts({ host, clientId: 'test', bootstrap: [broker(0)], ...options }));
  });
  return made[0]!;
}

export const broker = (node: number) => ({ host: `b${node}`, port: 9092 });

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeId } from '../../base/ids.ts';
import type { Host } from '../../host/host.ts';
import { addressText } from '../../live/addresses.ts';
import {
  clientAddress,
  type Layout,
  listenersOf,
  localAddress,
  rolesOf,
} from '../../live/layout.ts';
import { ownClient } from '../../live/own-client.ts';
import { realHost } from '../../real/host.ts';

const pauseMs = 200;

/**
 * Resolves when each of these brokers has answered itself, is of this cluster and unfenced; asks
 * them until `givenUp`. Another cluster may answer on their ports, and a cluster remembers a broker
 * for a session that has ended. A node that is only a controller is ready when it listens.
 */
export async function untilReady(
  layout: Layout,
  ids: readonly NodeId[],
  givenUp: () => boolean,
): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-ready-'));
  const host = realHost({ machine: 'ready', directory });
  try {
    const ready = await Promise.all(ids.map((id) => isReady(host, layout, id, givenUp)));
    return ready.every((each) => each) && !givenUp();
  } finally {
    host.exit(0, 'known');
    rmSync(directory, { recursive: true, force: true });
  }
}

async function isReady(
  host: Host,
  layout: Layout,
  id: NodeId,
  givenUp: () => boolean,
): Promise<boolean> {
  const probe = rolesOf(layout, id).broker ? isUnfenced : isListening;
  while (!givenUp()) {
    if (await probe(host, layout, id)) return true;
    await pause(pauseMs);
  }
  return false;
}

async function isUnfenced(host: Host, layout: Layout, id: NodeId): Promise<boolean> {
  // A client that knows nobody else: its first answer is this broker's.
  const client = ownClient(layout, host, 'ordeal-serve', [id]);
  const cluster = await client
    .admin()
    .describeCluster({ timeoutMs: 5_000 })
    .catch(() => null);
  client.close();
  const isOurs = cluster?.clusterId === layout.clusterId;
  return isOurs && cluster.brokers.some(({ nodeId }) => nodeId === id);
}

const isListening = (host: Host, layout: Layout, id: NodeId): Promise<boolean> =>
  new Promise((resolve) => {
    const connection = host.network.connect(localAddress(listenersOf(layout, id).controller), {
      onOpen() {
        resolve(true);
        connection.close();
      },
      onData() {},
      onClose: () => resolve(false),
    });
  });

/** Prints `ready` once these nodes are ready, unless `over` comes first. */
export function sayReady(layout: Layout, ids: readonly NodeId[], over: () => boolean): void {
  untilReady(layout, ids, over).then((ready) => {
    if (ready) process.stdout.write('ready\n');
  });
}

/** The line that says where a node is. */
export const place = (layout: Layout, id: NodeId, pid: number | undefined): string =>
  `node ${id}  ${addressText(clientAddress(layout, id))}  pid ${pid}\n`;

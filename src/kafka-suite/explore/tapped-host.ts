/** The host of a service's process, with a fault point at each request, file write and sync. */
import { listeningForResponses } from '../../dependencies/http/responses.ts';
import type { Disk, DiskFile } from '../../host/disk.ts';
import type { Host } from '../../host/host.ts';
import type { Effect } from './point.ts';
import type { ProcessPoints } from './process-points.ts';
import type { Protocol } from './protocols/protocol.ts';
import { TappedConnection } from './tapped-connection.ts';

/** `host` must be a plain object. */
export function tappedHost(
  host: Host,
  points: ProcessPoints,
  protocolOf: (machine: string) => Protocol,
  onlyListens: boolean,
): Host {
  return {
    ...host,
    disk: tappedDisk(host.disk, points),
    network: {
      listen: listeningForResponses(host.network, (response) => points.onHttpResponse(response)),
      connect: (address, handler) =>
        new TappedConnection(host, address, handler, {
          protocol: protocolOf(address.host),
          onlyListens,
          onRequest: (exchange) => points.onRequest(exchange, address.host),
        }),
    },
  };
}

const sync: Effect = { effect: 'file-sync', operation: 'sync' };
const change = (operation: string): Effect => ({ effect: 'file-write', operation });

function tappedDisk(disk: Disk, points: ProcessPoints): Disk {
  // Not an async function, which would add microtask turns.
  const synced = (path: string, run: () => Promise<void>): Promise<void> => {
    try {
      return points.onFile(sync, path, run);
    } catch (error) {
      return Promise.reject(error);
    }
  };
  const tappedFile = (file: DiskFile): DiskFile => ({
    path: file.path,
    size: () => file.size(),
    read: (position, length) => file.read(position, length),
    write: (at, bytes) => points.onFile(change('write'), file.path, () => file.write(at, bytes)),
    truncate: (size) => file.truncate(size),
    sync: () => synced(file.path, () => file.sync()),
    close: () => file.close(),
  });
  return {
    open: (path, create) => tappedFile(disk.open(path, create)),
    exists: (path) => disk.exists(path),
    makeDirectory: (path) => disk.makeDirectory(path),
    list: (path) => disk.list(path),
    rename: (from, to) => points.onFile(change('rename'), to, () => disk.rename(from, to)),
    remove: (path) => points.onFile(change('remove'), path, () => disk.remove(path)),
    syncDirectory: (path) => synced(path, () => disk.syncDirectory(path)),
    inode(path) {
      const inode = disk.inode?.(path);
      return inode && { ...inode, syncNow: () => points.onFile(sync, path, inode.syncNow) };
    },
  };
}

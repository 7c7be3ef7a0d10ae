/** Intercepts a process's requests, file writes and syncs, so faults can be injected at each. */

import type { Disk, DiskFile } from '../../../host/disk.ts';
import type { Host } from '../../../host/host.ts';
import type { Tap } from '../../effects/decoding/connection.ts';
import type { HostSubscriber } from '../../effects/intercept.ts';
import type { Effect } from '../../observed/effect-kinds.ts';
import type { ProcessPoints } from './process-points.ts';
import { TappedConnection } from './tapped-connection.ts';

/**
 * Returns an interceptor that reports each request on a connection to `points`. If `injects` is
 * false, it only observes, and passes all bytes on unchanged.
 */
export const tapOf =
  (host: Host, points: ProcessPoints, injects: boolean): Tap =>
  (read, next, connection) => {
    const tap = new TappedConnection(host, next, connection, read, (exchange) =>
      points.onRequest(exchange, read.server),
    );
    return injects ? tap : tap.listening();
  };

export const tappingDisk = (points: ProcessPoints): HostSubscriber => ({
  disk: (inner) => tappedDisk(inner, points),
});

const sync: Effect = { effect: 'file-sync', operation: 'sync' };
const change = (operation: string): Effect => ({ effect: 'file-write', operation });

function tappedDisk(disk: Disk, points: ProcessPoints): Disk {
  // Runs a sync, and turns an injected error into a rejection. It is not an async function, because
  // that would add microtask turns.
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
    write: (...values) => points.onFile(change('write'), file.path, () => file.write(...values)),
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

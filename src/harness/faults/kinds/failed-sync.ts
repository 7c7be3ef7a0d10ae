import { countsSince } from '../controls/disk-counts.ts';
import { withoutDisk } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

const words = { syncsRefused: 'failed % syncs', writesLost: 'lost % writes' };

export const failedSync = baseKind({
  name: 'failed-sync',
  description: 'the next fsync fails. The dirty pages are lost and marked clean',
  story: 'an fsync on % fails, and its unsynced writes are lost',
  harm: 'destroys-unsynced',
  onClients: 'own',
  fields: {},
  unsupported: withoutDisk,
  inject({ machine: { disk }, context: { disks } }) {
    const effect = countsSince(disk.effects, words);
    disks.failSync(disk);
    return { end: () => disks.endFailSync(disk), effect };
  },
  messages: words,
});

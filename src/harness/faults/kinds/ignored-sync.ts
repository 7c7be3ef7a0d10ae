import { countsSince } from '../controls/disk-counts.ts';
import { withoutDisk } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

const words = { syncsIgnored: 'ignored % syncs' };

export const ignoredSync = baseKind({
  name: 'ignored-sync',
  description: 'fsync reports success but makes nothing durable',
  story: 'the disk of % ignores fsync for ~',
  harm: 'destroys-unsynced',
  notGenerated: 'no system that relies on fsync survives it after a power loss',
  onClients: 'own',
  fields: {},
  unsupported: withoutDisk,
  inject({ machine: { disk }, context: { disks } }) {
    const effect = countsSince(disk.effects, words);
    disks.ignoreSyncs(disk);
    return { end: () => disks.endIgnoreSyncs(disk), effect };
  },
  messages: words,
});

import { countsSince } from '../controls/disk-counts.ts';
import { withoutDisk } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

const words = { writesRefused: 'rejected % writes' };

export const fullDisk = baseKind({
  name: 'full-disk',
  description: 'the disk is full: writes that need more space fail',
  story: 'the disk of % is full for ~',
  harm: 'ends-process',
  onClients: 'own',
  fields: {},
  unsupported: withoutDisk,
  inject({ machine: { disk }, context: { disks } }) {
    const effect = countsSince(disk.effects, words);
    disks.fill(disk);
    return { end: () => disks.endFill(disk), effect };
  },
  messages: words,
});

import { countsSince } from '../controls/disk-counts.ts';
import { withoutDisk } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

const words = { readsFailed: 'failed % reads' };

export const readError = baseKind({
  name: 'read-error',
  description: 'the next disk read fails',
  story: 'a disk read on % fails',
  harm: 'ends-process',
  fields: {},
  unsupported: withoutDisk,
  inject({ machine: { disk }, context: { disks } }) {
    const effect = countsSince(disk.effects, words);
    disks.failRead(disk);
    return { end: () => disks.endFailRead(disk), effect };
  },
  messages: words,
});

import { countsSince } from '../controls/disk-counts.ts';
import { withoutDisk } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

const words = { syncsStalled: 'stalled % syncs', callsBlocked: 'delayed % disk operations' };

export const stalledDisk = baseKind({
  name: 'stalled-disk',
  description: 'no disk operation completes until the fault ends',
  story: 'the disk of % stalls for ~',
  harm: 'nothing',
  unseats: true,
  onClients: 'own',
  fields: {},
  unsupported: withoutDisk,
  inject({ machine: { disk }, context: { disks } }) {
    const effect = countsSince(disk.effects, words);
    disks.stall(disk);
    return { end: () => disks.endStall(disk), effect };
  },
  messages: words,
});

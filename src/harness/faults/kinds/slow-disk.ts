import * as z from 'zod';
import { countsSince } from '../controls/disk-counts.ts';
import { withoutDisk } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

const words = { syncsSlowed: 'slowed % syncs', callsBlocked: 'delayed % disk operations' };

export const slowDisk = baseKind({
  name: 'slow-disk',
  description: 'every disk operation takes `factor` times as long',
  story: 'the disk of % is slow for ~',
  harm: 'nothing',
  onClients: 'own',
  fields: { factor: z.int().min(2).max(10_000).default(100) },
  generate: (random) => ({ factor: 2 + random.int(200) }),
  unsupported: withoutDisk,
  inject({ fault: { factor }, machine: { disk }, context: { disks } }) {
    const effect = countsSince(disk.effects, words);
    disks.slow(disk, factor);
    return { end: () => disks.endSlow(disk, factor), effect };
  },
  messages: words,
});

import * as z from 'zod';
import { isAt, placeField } from '../damage.ts';
import { kafkaKind } from '../kind.ts';
import { withoutFiles } from '../unsupported.ts';

export const unreadableSector = kafkaKind({
  name: 'unreadable-sector',
  description:
    'makes `sectors` sectors unreadable until they are overwritten. `of` selects the files, as for `bit-rot`',
  story: 'sectors on the disk of % become unreadable',
  harm: 'damages-records',
  damages: true,
  fields: { sectors: z.int().min(1).max(1_000).default(1), of: placeField },
  generate: (random) => ({ sectors: 1 + random.int(4) }),
  unsupported: withoutFiles,
  inject({ fault: { sectors, of }, machine: { disk, name }, context: { health, topology } }) {
    health.damaged(name);
    const sectorsBroken = disk.faults.breakSectors(sectors, isAt(of, name, topology));
    return { end: () => {}, effect: () => ({ sectorsBroken }) };
  },
  messages: { sectorsBroken: 'made % sectors unreadable' },
});

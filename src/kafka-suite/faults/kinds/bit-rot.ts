import * as z from 'zod';
import { isAt, placeField } from '../damage.ts';
import { kafkaKind } from '../kind.ts';
import { withoutFiles } from '../unsupported.ts';

export const bitRot = kafkaKind({
  name: 'bit-rot',
  description:
    'flips one bit in each of `bytes` synced bytes, permanently. `of` selects the files: `records`, `metadata` or `anything`. On your own machines `records` means every file',
  story: 'bits flip on the disk of %',
  harm: 'damages-records',
  damages: true,
  fields: { bytes: z.int().min(1).max(10_000).default(1), of: placeField },
  generate: (random) => ({ bytes: 1 + random.int(10) }),
  unsupported: withoutFiles,
  inject({ fault: { bytes, of }, machine: { disk, name }, context: { health, topology } }) {
    health.damaged(name);
    const bytesFlipped = disk.faults.rot(bytes, isAt(of, name, topology));
    return { end: () => {}, effect: () => ({ bytesFlipped }) };
  },
  messages: { bytesFlipped: 'flipped a bit in % bytes' },
});

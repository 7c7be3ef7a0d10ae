import * as z from 'zod';
import { countsSince } from '../../../harness/faults/controls/disk-counts.ts';
import { isAt, placeField } from '../damage.ts';
import { kafkaKind } from '../kind.ts';
import { withoutFiles } from '../unsupported.ts';

const words = { writesMisdirected: 'misdirected % writes' };

export const misdirectedWrite = kafkaKind({
  name: 'misdirected-write',
  description:
    'the next `writes` writes overwrite another sector of their file. `of` selects the files, as for `bit-rot`',
  story: 'writes on % land in the wrong sector',
  harm: 'damages-records',
  damages: true,
  fields: { writes: z.int().min(1).max(1_000).default(1), of: placeField },
  generate: (random) => ({ writes: 1 + random.int(3) }),
  unsupported: withoutFiles,
  inject({ fault: { of, writes }, machine: { disk, name }, context: { disks, health, topology } }) {
    const effect = countsSince(disk.effects, words);
    health.damaged(name);
    disks.misdirectWrites(disk, writes, isAt(of, name, topology));
    return {
      end() {
        disks.endMisdirectWrites(disk);
        health.damaged(name);
      },
      effect,
    };
  },
  messages: words,
});

import { fullDisk as fullInTrial } from '../../harness/faults/kinds/full-disk.ts';
import { together } from './arena.ts';
import { asInTrial } from './kind.ts';

export const fullDisk = asInTrial(fullInTrial, {
  strike: (_, { machines }, arena) =>
    together(machines.map((machine) => arena.order(machine, { does: 'fill-disk' }))),
});

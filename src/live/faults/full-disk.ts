import { fullDisk as fullInTrial } from '../../harness/faults/kinds/full-disk.ts';
import { together } from './context.ts';
import { asInTrial } from './kind.ts';

export const fullDisk = asInTrial(fullInTrial, {
  inject: (_, { machines }, faultContext) =>
    together(machines.map((machine) => faultContext.order(machine, { does: 'fill-disk' }))),
});

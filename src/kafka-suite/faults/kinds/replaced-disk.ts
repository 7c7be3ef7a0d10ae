import { powerWords, replaceDisk } from '../../../harness/faults/controls/cut-power.ts';
import { kafkaKind } from '../kind.ts';

export const replacedDisk = kafkaKind({
  name: 'replaced-disk',
  description:
    'like `wipe`, but also allowed on a quorum voter, which returns as an observer and never votes again (KIP-853)',
  story: '% comes|come back with a new, empty disk',
  harm: 'replaces-disk',
  fields: {},
  inject: ({ machine, context }) => replaceDisk(machine, context),
  messages: powerWords,
});

import { powerWords, replaceDisk } from '../controls/cut-power.ts';
import { onRealProcess } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

export const wipe = baseKind({
  name: 'wipe',
  description: 'the machine loses power and returns with an empty disk',
  story: '% dies|die, and comes|come back with an empty disk',
  harm: 'destroys-disk',
  onClients: 'own',
  fields: {},
  unsupported: onRealProcess,
  inject: ({ machine, context }) => replaceDisk(machine, context),
  messages: powerWords,
});

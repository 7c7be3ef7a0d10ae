import { powerWords, replaceDisk } from '../controls/cut-power.ts';
import { baseKind } from '../kind.ts';

export const wipe = baseKind({
  name: 'wipe',
  description: 'the machine loses power and returns with an empty disk',
  story: '% dies|die, and comes|come back with an empty disk',
  harm: 'destroys-disk',
  onClients: 'own',
  fields: {},
  inject: ({ machine, context }) => replaceDisk(machine, context),
  messages: powerWords,
});

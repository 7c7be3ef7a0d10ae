import { cutPower, powerWords } from '../controls/cut-power.ts';
import { baseKind } from '../kind.ts';

export const powerLoss = baseKind({
  name: 'power-loss',
  description:
    'the machine loses power. Each unsynced write is kept, dropped or torn, and peers get no reset',
  story: '% loses|lose power for ~, and unsynced writes with it',
  harm: 'destroys-unsynced',
  unseats: true,
  onClients: 'own',
  fields: {},
  inject: ({ machine, context }) => cutPower(machine, context, () => machine.powerLoss()),
  messages: powerWords,
});

import { isUp } from '../controls/is-up.ts';
import { baseKind } from '../kind.ts';

export const crash = baseKind({
  name: 'crash',
  description:
    'kills the process (SIGKILL). The page cache survives, and peers see connection resets',
  story: '% crashes|crash, and is|are back after ~',
  harm: 'ends-process',
  onClients: true,
  unseats: true,
  fields: {},
  inject({ machine, context: { supervisor } }) {
    const killed = isUp(machine) ? 1 : 0;
    const before = machine.effects.connectionsReset;
    supervisor.hold(machine);
    machine.crash();
    const connectionsReset = machine.effects.connectionsReset - before;
    return {
      end: () => supervisor.release(machine),
      effect: () => ({ killed, connectionsReset }),
    };
  },
  messages: { killed: 'killed the process', connectionsReset: 'reset % connections' },
});

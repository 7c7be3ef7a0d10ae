import { microsToMs } from '../../../base/time.ts';
import { isUp } from '../controls/is-up.ts';
import { baseKind } from '../kind.ts';

export const pause = baseKind({
  name: 'pause',
  description: 'freezes the process, like a long garbage collection pause. Its timers fire late',
  story: '% freezes|freeze for ~',
  harm: 'nothing',
  onClients: true,
  unseats: true,
  fields: {},
  inject({ machine, context: { supervisor, world } }) {
    const injections = isUp(machine);
    const since = world.now;
    let until: number | null = null;
    supervisor.pause(machine);
    return {
      end() {
        supervisor.resume(machine);
        until = world.now;
      },
      effect: () => (injections ? { frozenMs: microsToMs((until ?? world.now) - since) } : {}),
    };
  },
  messages: { frozenMs: 'froze the process for % ms' },
});

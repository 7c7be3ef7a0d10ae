import { msToMicros } from '../../../base/time.ts';
import { shutDown, shutDownWords } from '../controls/shut-down.ts';
import { type ActiveFault, baseKind } from '../kind.ts';

export const rollingRestart = baseKind({
  name: 'rolling-restart',
  description:
    "restarts the target's machines one after another without waiting for recovery. Each is down for half of its share of the duration",
  story: '% restarts|restart in a rolling restart',
  harm: 'ends-process',
  fields: {},
  inject({ fault: { durationMs }, machine, machines, context }) {
    const shareUs = Math.floor(msToMicros(durationMs) / machines.length);
    let down: ActiveFault | null = null;
    let isDown = false;
    let over = false;
    const stop = (): void => {
      if (over) return;
      down = shutDown(machine, context);
      isDown = true;
    };
    const start = (): void => {
      if (isDown) down?.end();
      isDown = false;
    };
    const { world } = context;
    const turnUs = shareUs * machines.indexOf(machine.name);
    if (turnUs === 0) stop();
    else world.schedule(turnUs, `turn of ${machine.name}`, stop);
    world.schedule(turnUs + Math.floor(shareUs / 2), `${machine.name} may start`, start);
    return {
      end() {
        over = true;
        start();
      },
      effect: () => down?.effect() ?? {},
    };
  },
  messages: shutDownWords,
});

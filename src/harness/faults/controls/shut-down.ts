import type { Machine } from '../../../sim/machine.ts';
import type { BaseFaultContext } from '../context.ts';
import type { ActiveFault } from '../kind.ts';
import { isUp } from './is-up.ts';

export const shutDownWords = {
  shutDown: 'shut down and started again',
  asked: 'requested a shutdown that has not finished',
};

/** Asks for a clean shutdown; the machine starts again when the fault ends. */
export function shutDown(machine: Machine, { supervisor }: BaseFaultContext): ActiveFault {
  const injections = isUp(machine);
  const { incarnation } = machine;
  supervisor.hold(machine);
  machine.stop();
  return {
    end: () => supervisor.release(machine),
    effect() {
      if (!injections) return {};
      const ended = machine.incarnation > incarnation || !isUp(machine);
      return ended ? { shutDown: 1 } : { asked: 1 };
    },
  };
}

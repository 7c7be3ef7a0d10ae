/** Faults that end or freeze a broker's process. */
import { crash as crashInTrial } from '../../harness/faults/kinds/crash.ts';
import { pause as pauseInTrial } from '../../harness/faults/kinds/pause.ts';
import { restart as restartInTrial } from '../../harness/faults/kinds/restart.ts';
import { type FaultContext, together } from './arena.ts';
import { asInTrial, type Struck } from './kind.ts';

export const crash = asInTrial(crashInTrial, {
  strike: (_, struck, arena) =>
    downed(struck, arena, 'killed', (machine) => arena.machine(machine).crash()),
});

export const restart = asInTrial(restartInTrial, {
  strike: (_, struck, arena) =>
    downed(struck, arena, 'stopped', (machine) => arena.machine(machine).stop()),
});

export const pause = asInTrial(pauseInTrial, {
  strike: (_, { machines }, arena) =>
    together(
      machines.map((name) => {
        const machine = arena.machine(name);
        if (machine.pauseProblem !== undefined) throw new RangeError(machine.pauseProblem);
        const frozen = machine.state === 'running' ? 1 : 0;
        arena.keeper.pause(machine);
        return { end: () => arena.keeper.resume(machine), effect: () => ({ frozen }) };
      }),
    ),
});

/** The machines are not started again before the end. */
function downed(
  { machines }: Struck,
  arena: FaultContext,
  count: string,
  act: (machine: string) => void,
) {
  return together(
    machines.map((name) => {
      const machine = arena.machine(name);
      const struck = machine.state === 'dead' ? 0 : 1;
      arena.keeper.hold(machine);
      act(name);
      return { end: () => arena.keeper.release(machine), effect: () => ({ [count]: struck }) };
    }),
  );
}

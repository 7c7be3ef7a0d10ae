/** Faults that end or freeze a broker's process. */
import { crash as crashInTrial } from '../../harness/faults/kinds/crash.ts';
import { pause as pauseInTrial } from '../../harness/faults/kinds/pause.ts';
import { restart as restartInTrial } from '../../harness/faults/kinds/restart.ts';
import { type FaultContext, together } from './context.ts';
import { type Affected, asInTrial } from './kind.ts';

export const crash = asInTrial(crashInTrial, {
  inject: (_, affected, faultContext) =>
    downed(affected, faultContext, 'killed', (machine) => faultContext.machine(machine).crash()),
});

export const restart = asInTrial(restartInTrial, {
  inject: (_, affected, faultContext) =>
    downed(affected, faultContext, 'stopped', (machine) => faultContext.machine(machine).stop()),
});

export const pause = asInTrial(pauseInTrial, {
  inject: (_, { machines }, faultContext) =>
    together(
      machines.map((name) => {
        const machine = faultContext.machine(name);
        if (machine.pauseProblem !== undefined) throw new RangeError(machine.pauseProblem);
        const frozen = machine.state === 'running' ? 1 : 0;
        faultContext.keeper.pause(machine);
        return { end: () => faultContext.keeper.resume(machine), effect: () => ({ frozen }) };
      }),
    ),
});

/** The machines are not started again before the end. */
function downed(
  { machines }: Affected,
  faultContext: FaultContext,
  count: string,
  act: (machine: string) => void,
) {
  return together(
    machines.map((name) => {
      const machine = faultContext.machine(name);
      const affected = machine.state === 'dead' ? 0 : 1;
      faultContext.keeper.hold(machine);
      act(name);
      return {
        end: () => faultContext.keeper.release(machine),
        effect: () => ({ [count]: affected }),
      };
    }),
  );
}

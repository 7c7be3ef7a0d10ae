import type { Machine } from '../../../sim/machine.ts';
import type { BaseFaultContext } from '../context.ts';
import type { ActiveFault } from '../kind.ts';

export const powerWords = {
  powerCut: 'cut the power',
  connectionsSilenced: 'silenced % connections',
  writesLost: 'lost % writes',
  writesTorn: 'tore % writes',
  entriesLost: 'undid % directory entries',
};

/** Takes the power by `act`; the machine starts again when the fault ends. */
export function cutPower(
  machine: Machine,
  context: BaseFaultContext,
  act: () => void,
): ActiveFault {
  const powerCut = machine.state === 'off' ? 0 : 1;
  const { connectionsSilenced } = machine.effects;
  const { writesLost, writesTorn, entriesLost } = machine.disk.effects;
  context.supervisor.hold(machine);
  act();
  const now = machine.disk.effects;
  const effect = {
    powerCut,
    connectionsSilenced: machine.effects.connectionsSilenced - connectionsSilenced,
    writesLost: now.writesLost - writesLost,
    writesTorn: now.writesTorn - writesTorn,
    entriesLost: now.entriesLost - entriesLost,
  };
  return { end: () => context.supervisor.release(machine), effect: () => effect };
}

/** The same, and an empty disk takes the place of the old one. */
export function replaceDisk(machine: Machine, context: BaseFaultContext): ActiveFault {
  return cutPower(machine, context, () => {
    machine.wipe();
    context.onDiskReplaced(machine.name);
  });
}

/** What the faults of any system can act on. */

import type { World } from '../../sim/world.ts';
import { ClocksUnderFault } from './controls/clocks.ts';
import { DisksUnderFault } from './controls/disks.ts';
import { LinkFaults } from './controls/links.ts';
import { Supervisor } from './controls/supervisor.ts';
import type { Topology } from './topology.ts';

export interface BaseFaultContext {
  readonly world: World;
  /** The names of the trial's machines, by role. */
  readonly topology: Topology;
  readonly supervisor: Supervisor;
  readonly links: LinkFaults;
  readonly disks: DisksUnderFault;
  readonly clocks: ClocksUnderFault;
  /** Called when a machine's disk is replaced by an empty one. */
  readonly onDiskReplaced: (machine: string) => void;
}

export const faultControls = (
  world: World,
): Omit<BaseFaultContext, 'topology' | 'onDiskReplaced'> => ({
  world,
  supervisor: new Supervisor(world),
  links: new LinkFaults(),
  disks: new DisksUnderFault(),
  clocks: new ClocksUnderFault(),
});

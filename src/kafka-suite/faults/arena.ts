import type { ClocksUnderFault } from '../../harness/faults/controls/clocks.ts';
import type { DisksUnderFault } from '../../harness/faults/controls/disks.ts';
import type { LinkFaults } from '../../harness/faults/controls/links.ts';
import type { Supervisor } from '../../harness/faults/controls/supervisor.ts';
import type { Machine } from '../../sim/machine.ts';
import type { World } from '../../sim/world.ts';
import type { SettingsOverrides } from '../config/settings.ts';
import type { ClusterView } from '../model/cluster-view.ts';
import type { Roster } from '../model/roster.ts';
import type { Wholeness } from '../model/wholeness.ts';
import type { RequestsUnderFault } from './requests.ts';

/** The world with its cluster and clients, as faults may act on it. */
export interface Arena {
  readonly world: World;
  readonly roster: Roster;
  readonly view: ClusterView;
  readonly wholeness: Wholeness;
  readonly supervisor: Supervisor;
  readonly links: LinkFaults;
  readonly requests: RequestsUnderFault;
  readonly disks: DisksUnderFault;
  readonly clocks: ClocksUnderFault;
  /** The next process on a node's machine has these settings in place of the scenario's. */
  readonly reconfigure: (machine: Machine, settings: SettingsOverrides) => void;
  /** Told when a machine's disk is replaced by an empty one. */
  readonly onDiskReplaced: (machine: string) => void;
}

/** What a fault kind's `inject` can act on. */
export interface FaultContext extends Arena {
  /** The names of the trial's machines, by role. */
  readonly topology: Roster;
  /** Whether the brokers are registered and their partitions fully replicated. */
  readonly health: Wholeness;
}

export const contextOf = (arena: Arena): FaultContext => ({
  ...arena,
  topology: arena.roster,
  health: arena.wholeness,
});

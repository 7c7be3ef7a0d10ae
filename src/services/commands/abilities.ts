/**
 * What Ordeal can do with the real OS processes of a trial. It has none of these abilities if the
 * processes run on the wall clock instead of the virtual clock.
 */

export interface Abilities {
  /** A seed repeats exactly, so a trial can run again to explain a failure. */
  readonly replays: boolean;
  /** An idle second of a process takes no wall time. */
  readonly skipsIdleTime: boolean;
  /** The clock, the disk and the scheduler of a process are simulated, and can have faults. */
  readonly simulatesDevices: boolean;
  /** Ordeal sees each system call of a process, such as a write to a file or a timer. */
  readonly seesSystemCalls: boolean;
  /** A JVM can start from a snapshot. */
  readonly takesSnapshots: boolean;
}

export const allAbilities: Abilities = {
  replays: true,
  skipsIdleTime: true,
  simulatesDevices: true,
  seesSystemCalls: true,
  takesSnapshots: true,
};

export const noAbilities: Abilities = {
  replays: false,
  skipsIdleTime: false,
  simulatesDevices: false,
  seesSystemCalls: false,
  takesSnapshots: false,
};

/**
 * Returns what Ordeal can do with a trial's real OS processes. A trial that has none is fully
 * simulated, so it has every ability.
 */
export const abilitiesOf = (processes?: { readonly can: Abilities } | null): Abilities =>
  processes?.can ?? allAbilities;

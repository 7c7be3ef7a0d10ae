/**
 * Runs real processes on the virtual clock, under a supervisor that controls their system calls.
 */

import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { allAbilities } from '../../services/commands/abilities.ts';
import type { ProcessEngine, TrialGuard } from '../../services/commands/engine.ts';
import type { StackRequest } from '../../services/commands/stacks.ts';
import { type HasMachines, hasImages } from '../../services/context/machines.ts';
import { installGuard } from '../../sim/guard.ts';
import { latestPumped } from '../../sim/pump.ts';
import type { World } from '../../sim/world.ts';
import { requireSupervisor } from './availability.ts';
import { VirtualProcesses } from './virtual-processes.ts';

export class VirtualEngine implements ProcessEngine {
  readonly can = allAbilities;
  readonly whyInexact = null;
  readonly waits = 0;
  readonly #scenario: HasMachines;

  /** Throws InvalidInputError if this host cannot run the processes on the virtual clock. */
  constructor(scenario: HasMachines) {
    requireSupervisor(scenario);
    this.#scenario = scenario;
  }

  /**
   * Installs a guard against nondeterminism. The first time that the scenario's own code uses the
   * real clock, timers or randomness, the trial ends with an InvalidInputError and no verdict.
   */
  guard(): TrialGuard {
    const orRealTime = hasImages(this.#scenario) ? '' : ', or set realTime: true on a machine';
    let error: InvalidInputError | undefined;
    const removeGuard = installGuard((call, site) => {
      error ??= new InvalidInputError(
        `the scenario's own code calls ${call} at ${site}, so no seed would replay. Compute the value from the callback's parameters${orRealTime}`,
      );
      latestPumped()?.fail(error);
    });
    return {
      get error() {
        return error;
      },
      remove() {
        removeGuard();
        // Rethrow, because the trial may have mistaken this for a service's error and continued.
        if (error) throw error;
      },
    };
  }

  createRunner(world: World, wantedStacks?: StackRequest): VirtualProcesses {
    return new VirtualProcesses(world, wantedStacks);
  }
}

/** The engine that runs real processes on the wall clock, for scenarios that ask for real time. */

import { noAbilities } from '../../services/commands/abilities.ts';
import type { ProcessEngine, TrialGuard } from '../../services/commands/engine.ts';
import type { World } from '../../sim/world.ts';
import { RealProcesses } from './real-processes.ts';

export class RealTimeEngine implements ProcessEngine {
  readonly can = noAbilities;
  readonly whyInexact: string;
  waits = 0;

  constructor(why: string) {
    this.whyInexact = why;
  }

  /** A no-op. Real-time trials never replay, so the scenario's code may use the real clock. */
  guard(): TrialGuard {
    return { remove() {} };
  }

  createRunner(world: World): RealProcesses {
    return new RealProcesses(world, this.whyInexact, () => this.waits++);
  }
}

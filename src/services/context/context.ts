/** The context that all checks of services receive. */

import type { Facts } from '../../harness/run/process-history.ts';
import type { TrialContext } from '../../harness/system.ts';
import type { Findings } from '../findings/findings.ts';
import type { Effects, EventOrigin } from '../observed/effects.ts';
import type { ServiceProcesses } from '../observed/processes.ts';
import type { Router } from '../observed/router.ts';
import type { WatchedQuery } from '../observed/watched-query.ts';
import type { Scene } from '../story/story.ts';
import type { Dependency, RunningDependency } from './dependency.ts';
import type { OwnMachines } from './machines.ts';
import type { Messaging } from './messaging.ts';

/** A call of `report()` from `ordeal/process`. */
export interface ReportedFact extends EventOrigin {
  readonly kind: string;
  readonly facts: Facts;
}

export interface ServiceContext extends Scene {
  /** The entries of the scenario's `machines` that are services under test, not dependencies. */
  readonly machines: OwnMachines;
  readonly declared: ReadonlyMap<string, Dependency>;
  /** The dependencies that have been started, by machine name. */
  readonly dependencies: Map<string, RunningDependency>;
  /**
   * The target of each entry of the scenario's `load`. `topic` is empty if the entry sends HTTP
   * requests or inserts rows.
   */
  readonly loads: readonly {
    readonly topic: string;
    readonly http?: string | undefined;
    readonly preload?: boolean | undefined;
  }[];
  readonly router: Router;
  readonly messaging: Messaging;
  readonly processes: ServiceProcesses;
  readonly effects: Effects;
  readonly findings: Findings;
  readonly reports: ReportedFact[];
  /** The SQL queries of the flows. */
  readonly queries: WatchedQuery[];
  /**
   * Runs part of a check and catches its errors. If it throws, the properties of that check become
   * inconclusive, and the other checks continue.
   */
  readonly isolated: TrialContext['isolated'];
}

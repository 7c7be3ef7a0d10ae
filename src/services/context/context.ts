/** What the checks of services are given. */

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
  /** The services, without the dependencies. */
  readonly machines: OwnMachines;
  readonly declared: ReadonlyMap<string, Dependency>;
  /** The dependencies that have been started, by machine name. */
  readonly dependencies: Map<string, RunningDependency>;
  /** Where each entry of `load` goes. `topic` is empty for requests and rows. */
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
  /** Runs a part of a check. If it throws, its properties are inconclusive, and others go on. */
  readonly isolated: TrialContext['isolated'];
}

/** The types of custom checks, which see both the cluster and the services. */

import type { Micros } from '../../base/ids.ts';
import type { About } from '../../harness/check/property.ts';
import type { TrialHistory } from '../../kafka-services/history.ts';
import type * as cluster from '../../kafka-suite/checks/contract.ts';
import type { Evidence } from '../../kafka-suite/checks/evidence.ts';
import type { PropertyName } from './registry.ts';

/** A violation of a property, with its details and evidence. */
export interface Violation {
  readonly property: PropertyName;
  readonly about: About;
  /** Virtual time at which it was seen. */
  readonly atUs: Micros;
  /** Used to group consequences with their cause; null for the whole cluster. */
  readonly partition: string | null;
  readonly evidence: readonly Evidence[];
  /** Properties that were violated in the same partition as a consequence. */
  readonly brokeWith: readonly PropertyName[];
}

/** What a checker gets when a trial ends. */
export interface Case extends cluster.Case {
  readonly history: TrialHistory;
}

export type Checker = (given: Case, report: cluster.Report) => void;

/** A scenario's custom `checks`. */
export type OwnChecks = cluster.OwnChecks<Case>;

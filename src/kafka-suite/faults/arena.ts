/** What a fault kind's `inject` can act on. */

import type { BaseFaultContext } from '../../harness/faults/context.ts';
import type { FaultPoints } from '../../services/explore/fault-points.ts';
import type { CommitDelay } from '../../services/faults/disturbance.ts';
import type { Machine } from '../../sim/machine.ts';
import type { SettingsOverrides } from '../config/settings.ts';
import type { ClusterView } from '../model/cluster-view.ts';
import type { Roster } from '../model/roster.ts';
import type { Wholeness } from '../model/wholeness.ts';
import type { Credentials } from '../security/credentials.ts';
import type { ContentFaults } from './content/active.ts';
import type { RequestsUnderFault } from './requests.ts';

export interface FaultContext extends BaseFaultContext {
  readonly topology: Roster;
  /** Whether the brokers are registered and their partitions fully replicated. */
  readonly health: Wholeness;
  readonly view: ClusterView;
  readonly requests: RequestsUnderFault;
  /** Active faults on the load's records, and on the requests of services. */
  readonly content: ContentFaults;
  /** The SASL credentials of each service's machine. */
  readonly credentials: Pick<Credentials, 'of'>;
  /** Active faults that drop the responses to SQL commits on or from a machine. */
  readonly commitLosses: Set<{ readonly machine: string; left: number }>;
  readonly commitDelays: Set<CommitDelay>;
  readonly faultPoints: FaultPoints;
  /** The next process on a node's machine has these settings in place of the scenario's. */
  readonly reconfigure: (machine: Machine, settings: SettingsOverrides) => void;
  /** @deprecated Use `topology`. */
  readonly roster: Roster;
  /** @deprecated Use `health`. */
  readonly wholeness: Wholeness;
}

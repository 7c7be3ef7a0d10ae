/** What a fault kind's `inject` can act on in the cluster. */

import type { BaseFaultContext } from '../../harness/faults/context.ts';
import type { Machine } from '../../sim/machine.ts';
import type { SettingsOverrides } from '../config/settings.ts';
import type { ClusterView } from '../model/cluster-view.ts';
import type { Roster } from '../model/roster.ts';
import type { Wholeness } from '../model/wholeness.ts';
import type { Credentials } from '../security/credentials.ts';
import type { InjectedErrors } from './kafka-errors.ts';
import type { RequestsUnderFault } from './requests.ts';

export interface ClusterFaultContext extends BaseFaultContext {
  readonly topology: Roster;
  /** Whether the brokers are registered and their partitions fully replicated. */
  readonly health: Wholeness;
  readonly view: ClusterView;
  readonly requests: RequestsUnderFault;
  readonly content: InjectedErrors;
  /** The SASL credentials of each service's machine. */
  readonly credentials: Pick<Credentials, 'of'>;
  /** The next process on a node's machine has these settings in place of the scenario's. */
  readonly reconfigure: (machine: Machine, settings: SettingsOverrides) => void;
  /** @deprecated Use `topology`. */
  readonly roster: Roster;
  /** @deprecated Use `health`. */
  readonly wholeness: Wholeness;
}

/** What a fault kind's `inject` can act on in the cluster. */

import type { BaseFaultContext } from '../../harness/faults/context.ts';
import type { Machine } from '../../sim/machine.ts';
import type { SettingsOverrides } from '../config/settings.ts';
import type { ClusterView } from '../model/cluster-view.ts';
import type { ClusterHealth } from '../model/health.ts';
import type { ClusterTopology } from '../model/topology.ts';
import type { Credentials } from '../security/credentials.ts';
import type { InjectedErrors } from './kafka-errors.ts';
import type { RequestsUnderFault } from './requests.ts';

export interface ClusterFaultContext extends BaseFaultContext {
  readonly topology: ClusterTopology;
  /** Whether the brokers are registered and their partitions fully replicated. */
  readonly health: ClusterHealth;
  readonly view: ClusterView;
  readonly requests: RequestsUnderFault;
  readonly content: InjectedErrors;
  /** The SASL credentials of each service's machine. */
  readonly credentials: Pick<Credentials, 'of'>;
  /** Overrides the scenario's settings for the next process that starts on a node's machine. */
  readonly reconfigure: (machine: Machine, settings: SettingsOverrides) => void;
}

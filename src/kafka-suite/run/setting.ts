/** The cluster in one trial, as its clients, phases and audits see it. */

import type { Channel } from '../../harness/check/channel.ts';
import type { BaseFault } from '../../harness/faults/fields.ts';
import type { TrialContext } from '../../harness/system.ts';
import type { ClientRules } from '../../kafka/client/rules.ts';
import type { RpcTap } from '../../kafka/rpc/tap.ts';
import type { TopicDirectory } from '../activities/topic-directory.ts';
import type { Report } from '../checks/contract.ts';
import type { ClusterPlan } from '../config/cluster.ts';
import type { Guarantees } from '../config/guarantees.ts';
import type { ClusterScenario, WorkloadPlan } from '../config/scenario.ts';
import type { ClusterFaultContext } from '../faults/context.ts';
import type { AnyFaultKind } from '../faults/kind.ts';
import type { History } from '../history/history.ts';
import type { ClusterModel } from '../model/cluster-model.ts';
import type { ClusterView } from '../model/cluster-view.ts';
import type { KafkaEvents } from '../model/events.ts';
import type { Impairments } from '../model/impairments.ts';
import type { Incarnations } from '../model/incarnations.ts';
import type { Membership } from '../model/membership.ts';
import type { Nodes } from './nodes.ts';

export interface ClusterSetting
  extends Omit<TrialContext<ClusterScenario, WorkloadPlan>, 'channel' | 'report'> {
  readonly cluster: ClusterPlan;
  readonly nodes: Nodes;
  readonly membership: Membership;
  readonly view: ClusterView;
  readonly incarnations: Incarnations;
  readonly history: History;
  readonly directory: TopicDirectory;
  readonly guarantees: Guarantees;
  readonly model: ClusterModel;
  readonly impairments: Impairments;
  readonly faultContext: ClusterFaultContext;
  readonly tap: RpcTap;
  readonly clientRules: Partial<ClientRules>;
  readonly events: Channel<KafkaEvents>;
  /** Reports a violation, if the configuration guarantees the property. */
  readonly report: Report;
  kindOf(fault: BaseFault): AnyFaultKind;
}

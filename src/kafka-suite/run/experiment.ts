/** The parts of one Kafka trial, as its phases and audits see them. */

import type { Channel } from '../../harness/check/channel.ts';
import type { TrialOptions } from '../../harness/run/options.ts';
import type { TrialContext } from '../../harness/system.ts';
import type { ClientRules } from '../../kafka/client/rules.ts';
import type { RpcTap } from '../../kafka/rpc/tap.ts';
import type { CodeCounts } from '../../node-runtime/source/counters.ts';
import type { CommandRunner } from '../../services/commands/runner.ts';
import type { ServerRunner } from '../../services/lock-step/real-server.ts';
import type { World } from '../../sim/world.ts';
import type { TopicDirectory } from '../activities/topic-directory.ts';
import type { ApacheKafka } from '../apache/distribution.ts';
import type { Report } from '../checks/contract.ts';
import type { ClusterPlan } from '../config/cluster.ts';
import type { Guarantees } from '../config/guarantees.ts';
import type { Plan } from '../config/plan.ts';
import type { Scenario } from '../config/scenario.ts';
import type { FaultContext } from '../faults/arena.ts';
import type { History } from '../history/history.ts';
import type { ClusterModel } from '../model/cluster-model.ts';
import type { ClusterView } from '../model/cluster-view.ts';
import type { KafkaEvents } from '../model/events.ts';
import type { Impairments } from '../model/impairments.ts';
import type { Incarnations } from '../model/incarnations.ts';
import type { Membership } from '../model/membership.ts';
import type { Coverage } from '../search/coverage/coverage.ts';
import type { RulesOnTrial } from '../search/coverage/decisions.ts';
import type { Observer } from '../services/observe/observer.ts';
import type { KafkaServices } from '../services/services.ts';
import type { MemoryGauge } from './memory-gauge.ts';
import type { Nodes } from './nodes.ts';
import type { FaultReport, TrialResult } from './result.ts';

export interface KafkaOptions extends TrialOptions, Partial<RulesOnTrial> {
  readonly coverage?: Coverage | null;
  /** Instruments the services' code, so that violations name its lines. The digest is the same. */
  readonly callSites?: boolean;
  /** Whether a service's trial checks the brokers too. Default: with `callSites` or a trace. */
  readonly brokerChecks?: boolean;
  /** Called before `runLocated` replays a failure. Null skips the replay. */
  readonly replayWith?: (result: TrialResult) => Pick<TrialOptions, 'trace'> | null;
  /** Runs only the saved plan of a regression, as a trial with a trace does. */
  readonly isExact?: boolean;
  /** Treats `plan` like the plan of a regression file. */
  readonly isRegression?: boolean;
  /** Lists the fault points that the services reach. The digest is the same. */
  readonly findsPoints?: boolean;
  /** Source paths in results are relative to this folder, if they are below it. */
  readonly sourceRoot?: string;
  readonly memory?: MemoryGauge;
  /** Required to run a scenario that has a `command`. */
  readonly commands?: (world: World) => CommandRunner;
  /** Required to run a scenario that has a real server in lock-step. */
  readonly servers?: ServerRunner;
  /** Runs the nodes as processes of Apache Kafka. It requires `commands`. */
  readonly apache?: ApacheKafka;
}

/** The cluster and what is known about it. */
export interface ClusterParts {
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
  readonly arena: FaultContext;
  readonly tap: RpcTap;
  readonly clientRules: Partial<ClientRules>;
}

export interface Setting
  extends ClusterParts,
    Pick<
      TrialContext<Scenario, Plan>,
      'scenario' | 'plan' | 'world' | 'times' | 'runUntil' | 'runWhile' | 'awaitHealth' | 'isolated'
    > {
  readonly events: Channel<KafkaEvents>;
  /** Reports a violation, if the configuration guarantees the property. */
  readonly report: Report;
  faultReports(): FaultReport[];
  /** The faults of a built-in kind that the plan has for an instance of a service. */
  plannedFor(machine: string, kind: string): Plan['faults'];
}

export interface Experiment extends Setting {
  readonly observer: Observer;
  readonly commands: CommandRunner | null;
  readonly servers: ServerRunner | undefined;
  /** Null for a scenario without `machines`, `load` or `expect`. */
  readonly services: KafkaServices | null;
  readonly findsCallSites: boolean;
  /** Set if the trial measures coverage. */
  readonly codeCounts: CodeCounts | undefined;
  readonly findsPoints: boolean;
}

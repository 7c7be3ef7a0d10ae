/** The parts of one Kafka trial, as its phases and audits see them. */

import type { Finished } from '../../harness/run/execute.ts';
import type { TrialOptions } from '../../harness/run/options.ts';
import type { FaultContext } from '../../kafka-services/faults/context.ts';
import type { TrialHistory } from '../../kafka-services/history.ts';
import type { Observer } from '../../kafka-services/observe/observer.ts';
import type { KafkaServices } from '../../kafka-services/services.ts';
import type { ClusterSetting } from '../../kafka-suite/run/setting.ts';
import type { CodeCounts } from '../../node-runtime/source/counters.ts';
import type { ProcessEngine } from '../../services/commands/engine.ts';
import type { CommandRunner } from '../../services/commands/runner.ts';
import type { StackRequest } from '../../services/commands/stacks.ts';
import type { Architecture } from '../../services/commands/toolchain.ts';
import type { ServerRunner } from '../../services/context/real-server.ts';
import type { Warnings } from '../../services/findings/warnings.ts';
import type { Coverage } from '../coverage/coverage.ts';
import type { RulesOnTrial } from '../coverage/decisions.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { ApacheKafka } from './distribution.ts';
import type { MemoryGauge } from './memory-gauge.ts';
import type { RealNodeFacts } from './node-facts.ts';
import type { TrialResult } from './result.ts';

export interface KafkaOptions extends TrialOptions, Partial<RulesOnTrial> {
  readonly coverage?: Coverage | null;
  /**
   * If false, diagnostics are suspicions, unless the broker itself is under test: with swapped
   * rules or with the scenario's `brokerChecks`.
   */
  readonly strict?: boolean;
  /**
   * If true, a suspicion never fails or ends the trial. It overrides `strict` and its exceptions.
   */
  readonly guaranteesOnly?: boolean;
  /** Instruments the services' code, so that violations name its lines. The digest is the same. */
  readonly callSites?: boolean;
  /** Whether a service's trial checks the brokers too. Default: with `callSites` or a trace. */
  readonly brokerChecks?: boolean;
  /** In place of `trace`, the run keeps its trace in memory, so that it needs no replay. */
  readonly keepsTrace?: boolean;
  /** For a control: no fault begins from this time on. Until then, the run is the same. */
  readonly noFaultFromUs?: number;
  /** With `noFaultFromUs`: `at-each-effect` ends at that time, so the chaos phase is shorter. */
  readonly endsFaultsEarly?: boolean;
  /** Whether chaos ends as soon as a record seems lost, but not before the plan's `lossSeenAtMs`. */
  readonly endsAtLoss?: boolean;
  /** For a control of a loss: the id of the only record whose output it waits for. */
  readonly asksAbout?: string;
  /** For a control: from this time on, a power loss spares the unsynced writes of services. */
  readonly syncsFromUs?: number;
  /** For a control: by entry of `load`, the number of the only input to send. Null sends all. */
  readonly onlyInputs?: readonly (number | null)[];
  /** For a source line: the run reads the stacks of a real process at that moment, and ends. */
  readonly wantedStacks?: StackRequest;
  /** Runs only the saved plan of a regression, as a trial with a trace does. */
  readonly isExact?: boolean;
  /** Treats `plan` like the plan of a regression file. */
  readonly isRegression?: boolean;
  /** `plan` failed on this other architecture. It is tried like a regression, and cannot pass. */
  readonly failedOn?: Architecture | undefined;
  /** Lists the fault points that the services reach. The digest is the same. */
  readonly findsPoints?: boolean;
  /** Source paths in results are relative to this folder, if they are below it. */
  readonly sourceRoot?: string;
  readonly memory?: MemoryGauge;
  /** Required to run a scenario that has a `command`. */
  readonly engine?: ProcessEngine;
  /** Required to run a scenario that has a real server in lock-step. */
  readonly servers?: ServerRunner;
  /** Runs the nodes as processes of Apache Kafka. It requires `engine`. */
  readonly apache?: ApacheKafka;
}

export interface Setting extends ClusterSetting {
  readonly scenario: Scenario;
  readonly plan: Plan;
  readonly history: TrialHistory;
  readonly faultContext: FaultContext;
  /** Set if the nodes are processes of Apache Kafka. */
  readonly realNodes?: RealNodeFacts;
  /** Why brokers rejected services. */
  readonly rejections: Warnings;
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

/** All that determines one run. */
export interface TrialStart {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly options: KafkaOptions;
  /** Set if Ordeal has added `localhost:9092` to the addresses of the scenario's cluster. */
  readonly hasUsualAddress?: true;
}

/** A run that has ended, with the facts that the steps of its trial have added so far. */
export interface FinishedTrial extends Finished {
  readonly start: TrialStart;
  readonly experiment: Experiment;
  readonly measured: Finished['measured'] &
    Pick<
      TrialResult,
      | 'standIns'
      | 'realTime'
      | 'inexact'
      | 'snapshots'
      | 'toolchain'
      | 'regression'
      | 'notChecked'
      | 'needsFault'
      | 'chaosEndedAt'
      | 'warnings'
      | 'found'
      | 'apacheKafka'
    >;
}

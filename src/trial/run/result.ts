/** Results with Kafka's names and evidence. Those of other systems use a subset of this shape. */

import type { BaseFaultReport } from '../../harness/faults/executor.ts';
import type { BaseResult, BaseViolationReport } from '../../harness/run/result.ts';
import type { Evidence } from '../../kafka-suite/checks/evidence.ts';
import type { ViolationSubject } from '../../kafka-suite/checks/property.ts';
import type { Toolchain } from '../../services/commands/toolchain.ts';
import type { EffectCoverage } from '../../services/faults/engine/effect-faults.ts';
import type { StandIn } from '../../services/findings/findings.ts';
import type { Warning } from '../../services/findings/warnings.ts';
import type { PropertyName } from '../checks/registry.ts';
import type { FaultKindName } from '../faults/registry.ts';
import type { ApacheReport } from './distribution.ts';

/** The outcome of one fault of the plan. */
export interface FaultReport extends BaseFaultReport {
  readonly kind: FaultKindName;
}

/** A violation, as a result has it. */
export interface ViolationReport extends BaseViolationReport {
  readonly property: PropertyName;
  /** The partition, offset and group that it is about. Missing in results of earlier releases. */
  readonly subject?: ViolationSubject;
  readonly evidence: readonly Evidence[];
  /** Properties that were violated in the same partition as a consequence. */
  readonly brokeWith: readonly PropertyName[];
}

/** The result of one trial, as plain data. */
export interface TrialResult extends BaseResult {
  readonly faults: readonly FaultReport[];
  readonly violations: readonly ViolationReport[];
  readonly suspicions?: readonly ViolationReport[];
  /** The guarantees of its workload and services that it never exercised. */
  readonly notChecked?: readonly PropertyName[];
  /**
   * False if a service also fails on the same inputs without faults. Missing if that was not
   * run.
   */
  readonly needsFault?: boolean;
  /** The time in ms at which a lost record ended chaos, if one did. */
  readonly chaosEndedAt?: number;
  /** Set if the scenario has `leftOut`: how many inputs it checks, and what it does not check. */
  readonly found?: { readonly checked: number; readonly leftOut: readonly string[] };
  /** For the regression of a service: its trials, and those in which its situation held. */
  readonly regression?: { readonly trials: number; readonly held: number };
  /** Set if the scenario has `cluster: false`. */
  readonly cluster?: false;
  /** Set if it ran real processes in real time. Such a trial does not replay exactly. */
  readonly realTime?: true;
  /** Why it ran in real time, or why a replay of its real processes may differ. */
  readonly inexact?: string;
  /** Set if a JVM started from a snapshot. */
  readonly snapshots?: true;
  /** Set if the scenario itself has `snapshots: true`. */
  readonly asksForSnapshots?: true;
  /** Set if it ran real processes on the virtual clock. */
  readonly toolchain?: Toolchain;
  /** Set if its nodes were processes of Apache Kafka. */
  readonly apacheKafka?: ApacheReport;
  /** The value of `--bug`. */
  readonly bug?: string;
  /** The processes of the scenario's `machines`. */
  readonly processes?: readonly ProcessRecord[];
  /** Anomalies of services that fail no trial, and settings that have no effect. */
  readonly warnings?: readonly Warning[];
  /** The effects of the services, with the faults that each met. */
  readonly effects?: readonly EffectCoverage[];
  /** How often the services were seen to work again after a fault, and the longest wait for it. */
  readonly recoveries?: { readonly count: number; readonly longestMs: number };
  /** What ran in place of a real part, such as a database or a native client library. */
  readonly standIns?: readonly StandIn[];
  /** Missing in results of earlier releases, and in later passing runs of a long sweep. */
  readonly partitionLoad?: readonly TopicLoad[];
  /** The property in the scenario's `breaks`, or null. */
  readonly expected: PropertyName | null;
}

/** The load of one topic. A topic that was created again counts under the same name. */
export interface TopicLoad {
  readonly topic: string;
  /** Whether the scenario asks for skewed keys. */
  readonly skewed: boolean;
  /** Acknowledged records, by partition index. */
  readonly records: readonly number[];
}

/** What a machine sent to the brokers and got from them. Retries and redeliveries count again. */
export interface Traffic {
  readonly produced: number;
  readonly acknowledged: number;
  readonly delivered: number;
  /** Acknowledged offset commits, one for each partition of a request. */
  readonly commits: number;
}

/** The processes of one of the scenario's machines. */
export interface ProcessRecord {
  readonly machine: string;
  /** How many processes the machine has started. */
  readonly started: number;
  /** The processes that ended by themselves or after SIGTERM. */
  readonly ends: readonly { readonly at: number; readonly code: number; readonly reason: string }[];
  /** The last lines that it wrote. */
  readonly output: readonly string[];
  /** Missing in results of earlier versions. */
  readonly traffic?: Traffic;
}

/** For one fault kind: how many faults were planned, hit a machine, and had an effect. */
export interface Injections {
  readonly planned: number;
  readonly affected: number;
  readonly effective: number;
}

/**
 * A result as a sweep has it. In a very long sweep, later passing trials have no list of faults.
 * The counts are always there.
 */
export interface RunRecord extends TrialResult {
  /** The wall time of the trial, as its worker measured it. */
  readonly wallMs: number;
  /** By fault kind. */
  readonly injections: Readonly<Record<string, Injections>>;
}

export function injectionsOf(faults: readonly FaultReport[]): RunRecord['injections'] {
  const byKind: Record<string, Injections> = {};
  for (const { kind, affected, tookEffect } of faults) {
    const before = byKind[kind] ?? { planned: 0, affected: 0, effective: 0 };
    byKind[kind] = {
      planned: before.planned + 1,
      affected: before.affected + Number(affected.length > 0),
      effective: before.effective + Number(tookEffect),
    };
  }
  return byKind;
}

export const runRecord = (result: TrialResult, wallMs: number): RunRecord => ({
  ...result,
  wallMs,
  injections: injectionsOf(result.faults),
});

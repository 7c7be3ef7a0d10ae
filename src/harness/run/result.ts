/**
 * What one trial gives back: plain data, the same for the same scenario, seed and plan on every
 * runtime. `trial/words.ts` tells it in prose.
 */
import type { Evidence } from '../../kafka-suite/checks/evidence.ts';
import type { PropertyName } from '../../kafka-suite/checks/registry.ts';
import type { Warning } from '../../kafka-suite/services/warnings.ts';
import type { About } from '../check/property.ts';
import type { FaultReport } from '../faults/executor.ts';

/**
 * `pass`: no property was violated, except an expected one. `fail`: a property was violated, or an
 * expected violation did not happen. `inconclusive`: nothing could be checked.
 */
export type Verdict = 'pass' | 'fail' | 'inconclusive';

export interface ViolationReport {
  readonly property: PropertyName;
  /** The details of this violation, as the property defines them. */
  readonly about: About;
  /** Virtual milliseconds since the trial began. */
  readonly at: number;
  readonly evidence: readonly Evidence[];
  /** Properties that were violated in the same partition as a consequence. */
  readonly brokeWith: readonly PropertyName[];
  /** The formatted messages of a custom property. */
  readonly words?: { readonly sentence: string; readonly said: string };
}

/** What a machine sent to the brokers and got from them. Retries and redeliveries count again. */
export interface Traffic {
  readonly produced: number;
  readonly acknowledged: number;
  readonly delivered: number;
  /** Acknowledged offset commits, one for each partition of a request. */
  readonly commits: number;
}

/** How a process of the scenario's own fared. */
export interface ProcessRecord {
  readonly machine: string;
  /** So many processes it had. */
  readonly started: number;
  /** Those that ended by themselves or as they were asked to. */
  readonly ends: readonly { readonly at: number; readonly code: number; readonly reason: string }[];
  /** The last lines that it wrote. */
  readonly output: readonly string[];
  /** Missing in results of earlier versions. */
  readonly traffic?: Traffic;
}

export interface TrialResult {
  readonly scenario: string;
  readonly seed: string;
  readonly verdict: Verdict;
  /** Explains a verdict that the violations do not explain; otherwise null. */
  readonly reason: string | null;
  /** A hash of all events; empty if the trial did not finish. */
  readonly digest: string;
  readonly virtualMs: number;
  readonly events: number;
  readonly operations: {
    readonly produced: number;
    readonly acknowledged: number;
    readonly consumed: number;
  };
  readonly faults: readonly FaultReport[];
  /** How often each delay point fired, by name. Points that never fired are omitted. */
  readonly points: Readonly<Record<string, number>>;
  readonly violations: readonly ViolationReport[];
  /** The processes of the scenario's `machines`. */
  readonly processes?: readonly ProcessRecord[];
  /** Anomalies of services that fail no trial. Only with `machines`, `load` or `expect`. */
  readonly warnings?: readonly Warning[];
  /** The property in the scenario's `breaks`, or null. */
  readonly expected: PropertyName | null;
}

/** How the faults of one kind fared: planned, those that struck, those that did anything. */
export interface Strikes {
  readonly planned: number;
  readonly struck: number;
  readonly effective: number;
}

/**
 * A result as a sweep has it. In a very long sweep, later passing trials have no list of faults.
 * The counts are always there.
 */
export interface RunRecord extends TrialResult {
  /** The wall time it took, as measured by whoever ran it. */
  readonly wallMs: number;
  /** By the kinds of its faults. */
  readonly strikes: Readonly<Record<string, Strikes>>;
}

export function strikesOf(faults: readonly FaultReport[]): RunRecord['strikes'] {
  const byKind: Record<string, Strikes> = {};
  for (const { kind, struck, tookEffect } of faults) {
    const before = byKind[kind] ?? { planned: 0, struck: 0, effective: 0 };
    byKind[kind] = {
      planned: before.planned + 1,
      struck: before.struck + Number(struck.length > 0),
      effective: before.effective + Number(tookEffect),
    };
  }
  return byKind;
}

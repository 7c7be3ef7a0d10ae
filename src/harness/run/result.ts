/**
 * What one trial gives back: plain data, the same for the same scenario, seed and plan on every
 * runtime.
 */

import type { BaseEvidence, FailedCheck } from '../check/check.ts';
import type { Anomalies, Exercised } from '../check/ledger.ts';
import type { About } from '../check/property.ts';
import type { BaseFaultReport } from '../faults/executor.ts';

/**
 * `pass`: no property was violated, except an expected one. `fail`: a property was violated, or an
 * expected violation did not happen. `inconclusive`: nothing could be checked.
 */
export type Verdict = 'pass' | 'fail' | 'inconclusive';

export interface BaseViolationReport {
  readonly property: string;
  /** The details of this violation, as the property defines them. */
  readonly about: About;
  /** What it is about. Missing in results of earlier releases. */
  readonly subject?: About;
  /** Virtual milliseconds since the trial began. */
  readonly at: number;
  readonly evidence: readonly BaseEvidence[];
  /** Properties that were violated in the same partition as a consequence. */
  readonly brokeWith: readonly string[];
  /** With `--kafka`, the known bug of Apache Kafka that has caused it. */
  readonly knownFinding?: string;
  /** The formatted messages of a custom property. */
  readonly words?: { readonly sentence: string; readonly said: string };
}

/** Something that the scenario asked for, and that the trial did not check. */
export interface Gap {
  /** The rule. In `acceptGaps`, it accepts the gap for all subjects. */
  readonly name: string;
  /** What the rule means, such as `not-observed`. Missing in results of earlier releases. */
  readonly outcome?: string;
  /** The one service, server or topic that it concerns. Missing if it concerns the whole trial. */
  readonly subject?: string;
  /** The entry of `acceptGaps` that accepts only this gap, if that is not `name:subject`. */
  readonly entry?: string;
  readonly message: string;
  readonly remedy: string;
}

export interface BaseResult {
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
  readonly faults: readonly BaseFaultReport[];
  /** How often each delay point fired, by name. Points that never fired are omitted. */
  readonly points: Readonly<Record<string, number>>;
  readonly violations: readonly BaseViolationReport[];
  /** Violations of diagnostics, and missed deadlines. They fail only a strict trial. */
  readonly suspicions?: readonly BaseViolationReport[];
  /** Set if the trial was strict, and may pass without that. */
  readonly strict?: true;
  /**
   * Unless `complete` is false: what the trial did not check, and whether the scenario accepts
   * that.
   */
  readonly gaps?: readonly (Gap & { readonly accepted: boolean })[];
  /** Set if only its gaps kept the trial from passing. */
  readonly incomplete?: true;
  /** With `incomplete`: the scenario's `acceptGaps`, and the entries with which it would pass. */
  readonly acceptGaps?: readonly string[];
  /** By property. Those that were never exercised are omitted. Missing in earlier releases. */
  readonly exercised?: Readonly<Record<string, Exercised>>;
  /** What checks saw but allowed or excused. Missing in results of earlier releases. */
  readonly anomalies?: readonly Anomalies[];
  /** Checks that threw. Their properties are inconclusive. */
  readonly failedChecks?: readonly FailedCheck[];
  /** The property in the scenario's `breaks`, or null. */
  readonly expected: string | null;
}

/**
 * The verdict that the trial has with `complete: false`. Searches use it, so that a gap hides no
 * failure.
 */
export const verdictWithoutGaps = ({
  verdict,
  incomplete,
}: Pick<BaseResult, 'verdict' | 'incomplete'>): Verdict => (incomplete ? 'pass' : verdict);

export function describeFailedCheck({ check, properties, error }: FailedCheck): string {
  const names = properties.join(', ') || 'its properties';
  return `the check ${check} threw, so ${names} could not be checked: ${error}`;
}

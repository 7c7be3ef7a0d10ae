/** The one request with which every command runs a trial, and its response. Both are JSON. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Checked } from '../../report/checked.ts';
import type { Difference } from '../../report/reporter.ts';
import type { MixedFault } from '../../services/observed/disturbance.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import type { Signature } from '../../trial/search/shrink/signature.ts';
import type { Origin } from '../results/result-file.ts';
import type { AnyOptions, AnyScenarioInput } from '../systems.ts';
import type { Fact, Facts, Failure } from './facts.ts';
import type { Advice } from './replay.ts';

export interface TrialRequest<F extends Fact = Fact> {
  /** A file, the name of a built-in scenario, or the scenario itself. */
  readonly scenario: string | AnyScenarioInput;
  readonly seed: string;
  /** Each of these three replaces the plan of the seed. `explores` replaces its faults. */
  readonly plan?: BasePlan | null;
  readonly planFile?: string | null;
  readonly explores?: readonly MixedFault[];
  /** Replaces the scenario's `breaks`. */
  readonly breaks?: string | undefined;
  /** A historical bug to inject. */
  readonly bug?: string | null;
  /** Historical bugs to evaluate without injecting them, for the fact `decidingBugs`. */
  readonly shadowBugs?: readonly string[];
  /** Whether a suspicion fails the trial. */
  readonly strict?: boolean | undefined;
  /** Whether a gap makes a trial inconclusive. Default: the scenario's `complete`. */
  readonly complete?: boolean | undefined;
  /** The folder of `--kafka`. */
  readonly kafka?: string | undefined;
  /**
   * Set if a shrink made the plan. The request is rejected unless the plan is valid and, with
   * `survives`, within the fault budget. The trial can end at the violation, unless it `isFinal`:
   * then it also confirms the plan.
   */
  readonly candidate?: {
    readonly signature: Signature;
    readonly survives: boolean;
    readonly isFinal?: true;
  };
  readonly options?: Pick<
    AnyOptions,
    | 'until'
    | 'future'
    | 'shortWait'
    | 'callSites'
    | 'brokerChecks'
    | 'isRegression'
    | 'isExact'
    | 'failedOn'
  >;
  /** Whether the failure of a service is run again to find its source lines. */
  readonly locates?: boolean;
  /** An explained result of the same code. A trial that repeats it is not explained again. */
  readonly explained?: RunRecord | undefined;
  /** Whether the worker reports a failure before the runs that explain it. */
  readonly announces?: boolean;
  readonly advice?: Advice;
  /** Whether the seed gets all its faults even after a loss, because that loss may be muted. */
  readonly runsInFull?: boolean | undefined;
  /** The number of the event for the fact `eventLines`. */
  readonly traceEvent?: number;
  /** What the response must have in addition to the result. */
  readonly facts?: readonly F[];
  readonly files?: TrialFiles;
}

/** Which trials have their plan, result and history saved. `failed` includes any violation. */
export type Keeps = 'all' | 'failed' | 'none';

/** The paths that a trial writes. */
export interface TrialFiles {
  readonly folder: string;
  readonly keeps: Keeps;
  /** With a trace, the trial is a replay, and uses the saved responses of real servers. */
  readonly trace?: string;
  /** For the digest after each event, which `--verify` compares. */
  readonly digests?: string | undefined;
  /** Saved with a result that is no failure, so that the kept plan cannot pass later. */
  readonly failedOn?: Origin;
}

/** Where `--verify` keeps a run's files until both runs are compared. */
export const comparedFolder = (digests: string): string => `${digests}.run`;

/** The name identifies a trial whose worker does not respond. */
export interface NamedRequest extends TrialRequest {
  readonly scenario: string;
  readonly name: string;
}

/** The journal of `--resume` stores these. */
export type TrialResponse<F extends Fact = never> = {
  readonly [Name in Fact]?: Facts[Name] | undefined;
} & Pick<Facts, F> & {
    readonly record: RunRecord;
    /** Null unless the verdict is `fail`. */
    readonly failure: Failure | null;
    /** Set if the trial, or a replay with the same digest, has source lines. `trace` is a path. */
    readonly replay?: { readonly trace: string | null } | undefined;
    /** Whether its files were saved, and the error if saving failed. */
    readonly isKept: boolean;
    readonly unsaved: string | null;
    /** An error of Ordeal itself. */
    readonly internal: string | null;
    /** The stack of an exception of a node, a client or a check. */
    readonly thrown: string | null;
    /** How the second run of `--verify` differed. */
    readonly difference: Difference | null;
    /**
     * Set once a long sweep removes the counts from `record`: their sum since the last response
     * that had one, or null if a later response has it.
     */
    readonly counts?: Checked | null;
  };

/** Runs trials: on worker processes, through a queue, or in this process. */
export interface TrialRunner {
  /** How many trials it runs at once. */
  readonly count: number;
  /** Rejects with a UsageError for invalid input. */
  run<F extends Fact = never>(request: TrialRequest<F>): Promise<TrialResponse<F>>;
}

/**
 * A reporter turns a stream of run records into text for somebody. It runs nothing and writes
 * nowhere: what it returns goes to the stream or file that its front door chose.
 */

import type { CoverageSum } from '../harness/search/coverage/tally.ts';
import type { RunRecord } from '../trial/run/result.ts';
import type { Checked } from './checked.ts';

export interface SweepStart {
  readonly version: string;
  readonly commit: string;
  readonly runtime: string;
  readonly scenarios: readonly string[];
  /** Wall time at which it began, milliseconds since 1970. */
  readonly startedMs: number;
  /** Null where only time bounds it. */
  readonly runs: number | null;
  /** Missing in blobs of format version 2. */
  readonly identity?: SweepIdentity;
}

/** What a sweep consists of. Its shards differ only in `shard.index`. */
export interface SweepIdentity {
  /** 1 of 1 without `--shard`. */
  readonly shard: { readonly index: number; readonly count: number };
  /** The seeds of all shards together, such as `1..400`. */
  readonly seeds: string;
  /** The flags that change what is run or checked, such as `--verify`. */
  readonly options: readonly string[];
  /** A digest of Ordeal's own code; null if no blob is written. */
  readonly ordeal: string | null;
  readonly scenarios: readonly {
    readonly name: string;
    /** The name or path that the user gave. */
    readonly file: string;
    /** A digest of the scenario, its imports and its services. */
    readonly code: string;
  }[];
}

/** A reason why a sweep does not pass, other than the verdict of a trial. */
export interface SweepProblem {
  readonly kind: 'known failure' | 'error' | 'incomplete' | 'idle fault' | 'interrupted';
  readonly message: string;
}

export const runKey = ({ scenario, seed }: Pick<RunRecord, 'scenario' | 'seed'>): string =>
  `${scenario}/${seed}`;

export interface Difference {
  readonly scenario: string;
  readonly seed: string;
  /** What differed first, in words. */
  readonly message: string;
}

/** The command that runs a record's seed again; `anywhere`: without files that only we have. */
export type Reproduce = (record: RunRecord, anywhere?: boolean) => string;

/** A command for a record's scenario, without seeds. Null if it cannot take the sweep's flags. */
export type CommandFor = (record: RunRecord, command: 'run' | 'explore') => string | null;

/** Failures that are recognised as the same, in one line. */
export interface DistinctFailure {
  readonly id: string;
  /** Whether the store knew it; of a muted one nobody wants to hear. */
  readonly status: 'new' | 'known' | 'muted';
  readonly scenario: string;
  readonly property: string;
  /** Of its proof: with scenario and property it tells what is the same failure. */
  readonly shape: string;
  /** Kinds and roles of the faults that matter; null where it was not shrunk. */
  readonly story: string | null;
  /** So many seeds of the sweep, and the lowest of them. */
  readonly seeds: number;
  readonly first: string;
  /** Of the smallest plan; records are null where they are sent at a steady rate. */
  readonly faults: number;
  readonly records: number | null;
  /** The commit at which it was seen first. */
  readonly since: string;
  readonly reproduce: string;
  /** The `runKey` of each trial that does not fail the sweep because this failure is muted. */
  readonly mutedRuns?: readonly string[];
}

/** A plan of the store that ran again. */
export interface Replayed {
  readonly id: string;
  readonly scenario: string;
  readonly property: string;
  readonly outcome: 'still fails' | 'fixed' | 'no longer reached';
  readonly muted: string | null;
  readonly reproduce: string;
  /** The scenario's `faults` have changed since, so its seeds may no longer generate this plan. */
  readonly isEdited?: true;
  /** It fails only a strict trial, and this sweep is not strict. */
  readonly isSuspicion?: true;
  /** Set if it did not recur, and real processes ran on another toolchain: what differs. */
  readonly otherToolchain?: string;
}

export interface SweepEnd {
  readonly records: readonly RunRecord[];
  /** Runs of `--verify` that were not the same twice; null when nothing was verified. */
  readonly differences: readonly Difference[] | null;
  /** A line for each distinct failure. */
  readonly failures: readonly DistinctFailure[];
  /** Known failures whose plans ran again. */
  readonly replayed: readonly Replayed[];
  /** Kinds of fault that hit again and again, and never took effect. */
  readonly idle: readonly string[];
  /** What was reached; null when nobody asked. */
  readonly coverage: CoverageSum | null;
  /** The sum over all trials. Without it, `checkedOf` sums the records. */
  readonly checked?: Checked | undefined;
  readonly wallMs: number;
  readonly outputDirectory: string;
  /** Digests of the files that trials read and that no scenario's `code` covers, by path. */
  readonly reads?: Readonly<Record<string, string>>;
  /** Why there are fewer records than the start promised; null when all ran. */
  readonly cut: 'interrupted' | 'enough failures' | 'out of time' | null;
  /** Set if other shards run the other seeds. It is not stored, so a merge lacks it. */
  readonly isShard?: boolean;
  /** Errors and missing parts. `problemsOf` adds the problems that follow from the other fields. */
  readonly problems?: readonly SweepProblem[];
}

export interface Reporter {
  begin(start: SweepStart): string;
  /** Before anything else runs; only where the store knows of failures. */
  replayed?(known: readonly Replayed[]): string;
  /**
   * `like`: the seed that went wrong in the same way before; null for the first, and who passed.
   */
  record(record: RunRecord, like: string | null): string;
  end(end: SweepEnd): string;
}

/** A reporter that writes nothing until the sweep ends. */
export function documentReporter(write: (start: SweepStart, end: SweepEnd) => string): Reporter {
  let start: SweepStart | null = null;
  return {
    begin(sweep) {
      start = sweep;
      return '';
    },
    record: () => '',
    end: (end) => write(start!, end),
  };
}

/** In the order in which scenarios first appear. */
export function groupByScenario<Run extends Pick<RunRecord, 'scenario'>>(
  records: readonly Run[],
): Map<string, Run[]> {
  return Map.groupBy(records, (record) => record.scenario);
}

/** What a failure needs, as data: each finding comes from trials with one thing changed. */

/** Between two neighbours, one of which still breaks the promise. */
export interface Edge {
  readonly breaksMs: number;
  readonly holdsMs: number;
}

/** How much is needed of what a fault has beyond its time, such as the factor of a slow disk. */
export interface ParameterNeed {
  readonly name: string;
  readonly breaks: number;
  readonly holds: number;
}

export interface FaultNeed {
  readonly kind: string;
  readonly target: string;
  readonly atMs: number;
  readonly durationMs: number;
  /** Whether the failure disappears without it. Null if the time budget ran out first. */
  readonly isNeeded: boolean | null;
  /** How long it must last; null where any time is enough, or was not looked for. */
  readonly lasting: Edge | null;
  /** Whether it was tried at other times. */
  readonly isMoved: boolean;
  /**
   * How early and how late it may be injected, in milliseconds of chaos; null where it does not
   * matter.
   */
  readonly earliest: Edge | null;
  readonly latest: Edge | null;
  /** Those of which less is not enough. */
  readonly parameters: readonly ParameterNeed[];
}

/** One setting in place of another. */
export interface SettingNeed {
  readonly setting: string;
  readonly from: string;
  readonly to: string;
  /** Whether the promise is kept then. */
  readonly holds: boolean;
}

/**
 * Had all faults ended at a moment: of so many futures, each with other chance, how many would
 * still have broken the promise.
 */
export interface Futures {
  readonly atUs: number;
  readonly broke: number;
  readonly of: number;
}

/** A part of the analysis. `limits`: how long, how strong and when each fault must be. */
export type Part = 'shrink' | 'faults' | 'limits' | 'settings' | 'futures';

export interface Explanation {
  /** Null where they are too many to leave out each. */
  readonly faults: readonly FaultNeed[] | null;
  readonly settings: readonly SettingNeed[];
  readonly futures: readonly Futures[];
  readonly runs: number;
  /** The parts that the time budget cut short. Absent in files of earlier versions. */
  readonly unfinished?: readonly Part[];
}

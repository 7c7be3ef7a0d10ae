/** What a trial needs to run on Apache Kafka. `sweep` supplies it, because it reads real files. */
import type { Job } from '../../services/commands/runner.ts';

export interface ApacheKafka {
  /** As in `4.3.1`. */
  readonly version: string;
  /** The path of the `java` program. */
  readonly java: string;
  /** The folder of the jars, and their names in order. */
  readonly jars: string;
  readonly names: readonly string[];
  /** The release to which the trial upgrades. */
  readonly upgrade?: ApacheKafka;
  readonly files: LogFiles;
  /** The folder with the cached output of a set-up command, or null if it cannot be cached. */
  outputOf(job: Job): string | null;
  onProgress(text: string): void;
}

/** A file or folder can vanish at any time. It then reads as empty. */
export interface LogFiles {
  list(folder: string): readonly string[];
  /** From `position` to the end. */
  read(path: string, position: number): Uint8Array;
}

/** What a result says about a trial on Apache Kafka. */
export interface ApacheReport {
  readonly version: string;
  /**
   * The properties that only the simulation can check, because they need a node's internal state.
   */
  readonly notChecked: readonly string[];
  /** The faults and triggers of the plan that need the simulation. */
  readonly notInjected: readonly string[];
  /** For an upgrade, its release and the steps that it has completed. */
  readonly upgrade?: { readonly version: string; readonly steps: readonly string[] };
}

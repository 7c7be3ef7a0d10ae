/**
 * The Apache Kafka installation that a trial runs on. The `sweep` module supplies it, because that
 * takes access to the real file system.
 */
import type { Job } from '../../services/commands/runner.ts';

export interface ApacheKafka {
  /** The Kafka release, such as `4.3.1`. */
  readonly version: string;
  /** The path of the `java` program. */
  readonly java: string;
  /** The folder with Kafka's jar files. `names` lists those files in order. */
  readonly jars: string;
  readonly names: readonly string[];
  /** The release to which the trial upgrades. */
  readonly upgrade?: ApacheKafka;
  readonly files: LogFiles;
  /** The folder with the cached output of a set-up command, or null if it cannot be cached. */
  outputOf(job: Job): string | null;
  onProgress(text: string): void;
}

/**
 * Read access to the Kafka nodes' log directories. A file or folder can vanish at any time, and
 * then reads as empty.
 */
export interface LogFiles {
  list(folder: string): readonly string[];
  /** Returns the file's bytes from the offset `position` to its end. */
  read(path: string, position: number): Uint8Array;
}

/** What a result says about a trial on Apache Kafka. */
export interface ApacheReport {
  readonly version: string;
  /**
   * The properties that only the simulation can check, because they need a node's internal state.
   */
  readonly notChecked: readonly string[];
  /** The planned faults and triggers that were skipped, as they need simulated brokers. */
  readonly notInjected: readonly string[];
  /** If the trial upgrades Kafka, the target release and the upgrade steps that were completed. */
  readonly upgrade?: { readonly version: string; readonly steps: readonly string[] };
}

/** How a trial watches a real process on the virtual clock for a busy loop. */

import type { Micros } from '../../base/ids.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';

export interface LoopWatch {
  /** The host's CPU time that the process may use without once being idle. 0 is no limit. */
  readonly cpuLimitUs: number;
  /**
   * Since the last call, a thread ran, polled or spun for `busyUs`, and all threads waited for
   * `idleUs`. Both are virtual time, and follow from the seed.
   */
  onActivity(busyUs: Micros, idleUs: Micros): void;
  onCpuLimit(): void;
}

/** Where the busiest thread of a real process is. */
export interface LoopPlace {
  /** The name that the program has given to the thread. */
  readonly thread: string;
  /** Its innermost line in the project, if its stack could be read and has one. */
  readonly site: SourceSite | null;
  /** The system call in which it is. */
  readonly call: string | null;
  /** The file name of the program or library whose code it runs. Null for generated code. */
  readonly module: string | null;
}

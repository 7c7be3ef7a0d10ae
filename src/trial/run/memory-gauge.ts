/**
 * Measures the real memory use of this process. Readings are not deterministic, so they may only be
 * used to end a trial early.
 */
export interface MemoryGauge {
  /** Whether the process is close to its memory limit. Called for each simulation event. */
  isExhausted(): boolean;
  /** The bytes in use after a garbage collection; null if the runtime cannot start one. */
  liveBytes(): number | null;
}

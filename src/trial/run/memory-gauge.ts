/** The real memory of the process. It is not deterministic, so it can only end a trial early. */
export interface MemoryGauge {
  /** Called for each event. */
  isExhausted(): boolean;
  /** The bytes in use after a garbage collection; null if the runtime cannot start one. */
  liveBytes(): number | null;
}

/** The real memory of the process. It is not deterministic, so it can only end a trial early. */
export interface MemoryGauge {
  /** Called for each event. */
  isExhausted(): boolean;
  /** After collecting garbage; null if the runtime offers no way to do that. */
  liveBytes(): number | null;
}

/** States that last, each a list of spans that the records of a trace open and close. */

export interface Span<What> {
  readonly fromUs: number;
  untilUs: number;
  readonly what: What;
}

/** One thing that is in one state at a time. */
export class Spans<What> {
  readonly all: Span<What>[] = [];

  get now(): What | null {
    const last = this.all.at(-1);
    return last !== undefined && last.untilUs === Number.POSITIVE_INFINITY ? last.what : null;
  }

  /** Null: it is in none from now on. */
  become(what: What | null, atUs: number): void {
    const last = this.all.at(-1);
    if (last !== undefined && last.untilUs === Number.POSITIVE_INFINITY) {
      if (last.what === what) return;
      last.untilUs = atUs;
    }
    if (what !== null) this.all.push({ fromUs: atUs, untilUs: Number.POSITIVE_INFINITY, what });
  }
}

import { checkDuration, TopologyError } from './validate.ts';

/** The key of a windowed result. `end` is exclusive for time windows, inclusive for sessions. */
export interface Windowed<K> {
  readonly key: K;
  readonly start: number;
  readonly end: number;
}

/** Windows of a fixed size, aligned to 1970. They are tumbling unless `advanceBy` is called. */
export class TimeWindows {
  readonly sizeMs: number;
  readonly advanceMs: number;
  readonly graceMs: number;

  private constructor(sizeMs: number, advanceMs: number, graceMs: number) {
    this.sizeMs = checkDuration('The window size', sizeMs, 1);
    this.advanceMs = checkDuration('The window advance', advanceMs, 1);
    this.graceMs = checkDuration('The grace period', graceMs, 0);
    if (advanceMs > sizeMs) {
      throw new TopologyError(`advanceBy(${advanceMs}) must not exceed the size, ${sizeMs} ms.`);
    }
  }

  static ofSizeAndGrace(sizeMs: number, graceMs: number): TimeWindows {
    return new TimeWindows(sizeMs, sizeMs, graceMs);
  }

  static ofSizeWithNoGrace(sizeMs: number): TimeWindows {
    return new TimeWindows(sizeMs, sizeMs, 0);
  }

  advanceBy(advanceMs: number): TimeWindows {
    return new TimeWindows(this.sizeMs, advanceMs, this.graceMs);
  }
}

/** Windows that hold the records of a key that follow each other within a gap. */
export class SessionWindows {
  readonly gapMs: number;
  readonly graceMs: number;

  private constructor(gapMs: number, graceMs: number) {
    this.gapMs = checkDuration('The inactivity gap', gapMs, 1);
    this.graceMs = checkDuration('The grace period', graceMs, 0);
  }

  static ofInactivityGapAndGrace(gapMs: number, graceMs: number): SessionWindows {
    return new SessionWindows(gapMs, graceMs);
  }

  static ofInactivityGapWithNoGrace(gapMs: number): SessionWindows {
    return new SessionWindows(gapMs, 0);
  }
}

/** How far apart in event time two records of a stream-stream join may be. */
export class JoinWindows {
  readonly differenceMs: number;
  readonly graceMs: number;

  private constructor(differenceMs: number, graceMs: number) {
    this.differenceMs = checkDuration('The time difference', differenceMs, 0);
    this.graceMs = checkDuration('The grace period', graceMs, 0);
  }

  static ofTimeDifferenceAndGrace(differenceMs: number, graceMs: number): JoinWindows {
    return new JoinWindows(differenceMs, graceMs);
  }

  static ofTimeDifferenceWithNoGrace(differenceMs: number): JoinWindows {
    return new JoinWindows(differenceMs, 0);
  }
}

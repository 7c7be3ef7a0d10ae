/** Decides when a process has been busy for too long. Pure: it only adds up virtual time. */

import type { Micros } from '../../../base/ids.ts';
import { msToMicros, secondsToMicros } from '../../../base/time.ts';

/** The busy time without progress after which a process is in a busy loop. */
export const longestBusyUs = secondsToMicros(20);
/** Each input or output excuses this much more. */
const perRecordUs = msToMicros(50);
/** Idle time cancels nine times as much busy time, so a process must be over 90 % busy. */
const idleWeight = 9;
/** Counting the progress reads the whole history, so it is not done more often. */
const leastStepUs = secondsToMicros(1);

export class BusyMeter {
  /** When the process last had no busy time left that idle time had not cancelled. */
  sinceUs: Micros = 0;
  readonly #progressSince: (sinceUs: Micros) => number;
  #busyUs = 0;
  #limitUs = longestBusyUs;

  /** `progressSince` counts the inputs or outputs of the process from that time on. */
  constructor(progressSince: (sinceUs: Micros) => number) {
    this.#progressSince = progressSince;
  }

  /** Adds the time up to `nowUs`, of which the idle part came first. True if it is too much. */
  add(nowUs: Micros, busyUs: Micros, idleUs: Micros): boolean {
    this.#busyUs -= idleWeight * idleUs;
    if (this.#busyUs <= 0) {
      [this.#busyUs, this.#limitUs] = [0, longestBusyUs];
      this.sinceUs = nowUs - busyUs;
    }
    this.#busyUs += busyUs;
    if (this.#busyUs < this.#limitUs) return false;
    const allowedUs = longestBusyUs + perRecordUs * this.#progressSince(this.sinceUs);
    this.#limitUs = Math.max(allowedUs, this.#busyUs + leastStepUs);
    return this.#busyUs >= allowedUs;
  }
}

/** A longer wait for a response is a real wait, and the loop around it is slow enough. */
const quickResponseUs = msToMicros(20);
/** A longer pause after a response is a back-off. */
const noBackOffUs = msToMicros(2);

/** On loopback a round trip is so short that 20 s would take too many of them. */
const leastRoundTripUs = 200;

/** The end of a connection counts as a response. */
export type ConnectionEvent = 'connect' | 'write' | 'response';

/** The time between two events on the connections of a process, as its busy and its idle time. */
export function splitGap(
  gapUs: Micros,
  after: ConnectionEvent,
  before: ConnectionEvent,
): [Micros, Micros] {
  // A retry waits for its response. A process that writes again without one follows a timer.
  if (after === 'write' && before === 'write') return [0, gapUs];
  if (after === 'response') return gapUs > noBackOffUs ? [0, gapUs] : [gapUs, 0];
  // The network delays some responses of a hot loop too, so a slow one cancels only its own time.
  if (gapUs > quickResponseUs) return [0, gapUs / idleWeight];
  return [gapUs > 0 ? Math.max(gapUs, leastRoundTripUs) : 0, 0];
}

import type { Micros } from '../../../../base/ids.ts';

/** Longer than the 500 ms after which a coordinator retries a removal that it could not write. */
const apartUs: Micros = 600_000;
const sightings = 3;

/**
 * Decides when a timer is certainly late. A process that resumes after a pause handles requests
 * before or after its timers, so it must be seen at work several times past the deadline.
 */
export class Overdue<Subject extends object> {
  readonly #seen = new WeakMap<Subject, { dueUs: Micros; lastUs: Micros; count: number }>();

  /** True once for each deadline. */
  isCertain(subject: Subject, dueUs: Micros, nowUs: Micros): boolean {
    const seen = this.#seen.get(subject);
    if (seen?.dueUs !== dueUs) {
      this.#seen.set(subject, { dueUs, lastUs: nowUs, count: 1 });
      return false;
    }
    if (nowUs - seen.lastUs < apartUs) return false;
    seen.lastUs = nowUs;
    return ++seen.count === sightings;
  }
}

/** Decides when a timer of a group coordinator is late, by the shared model of impairments. */
import type { Micros } from '../../../../base/ids.ts';
import type { Excuse } from '../../../../harness/check/excuse.ts';
import type { Moment } from '../../../model/node-time.ts';
import { whyLate } from '../../liveness/deadline.ts';

/** A coordinator retries a removal that it could not write after 500 ms. This allows two. */
const retriesWithinUs: Micros = 1_200_000;

export class Overdue<Subject extends object> {
  /** When the coordinator was first seen at work past the deadline; null once that is reported. */
  readonly #seen = new WeakMap<Subject, { dueUs: Micros; since: Moment | null }>();

  /** Call it when the coordinator is at work past `dueUs`. Null if there is nothing to report. */
  lateness(subject: Subject, dueUs: Micros, now: Moment): { excusedBy: Excuse | null } | null {
    const seen = this.#seen.get(subject);
    if (seen?.dueUs !== dueUs) {
      this.#seen.set(subject, { dueUs, since: now });
      return null;
    }
    if (seen.since === null || now.atUs - seen.since.atUs <= retriesWithinUs) return null;
    const excusedBy = whyLate(seen.since, now, retriesWithinUs);
    if (excusedBy === null) seen.since = null;
    return { excusedBy };
  }
}

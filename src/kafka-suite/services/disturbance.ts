import type { Micros } from '../../base/ids.ts';
import type { SourceSite } from '../history/observed.ts';

/** A fault that took effect on a broker or a service. */
export interface Disturbance {
  readonly kind: string;
  readonly machines: readonly string[];
  readonly fromUs: Micros;
  readonly toUs: Micros;
  /** The line at which an `at-point` fault acted. */
  readonly site?: SourceSite | null;
}

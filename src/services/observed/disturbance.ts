import type { Micros } from '../../base/ids.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';

/** A fault that took effect on a broker or a service. */
export interface Disturbance {
  readonly kind: string;
  readonly machines: readonly string[];
  readonly fromUs: Micros;
  readonly toUs: Micros;
  /** The request that the fault failed or held. */
  readonly operation?: string;
  /** The line at which an `at-point` fault acted. */
  readonly site?: SourceSite | null;
}

/** A fault as declared in a scenario. It is validated elsewhere. */
export interface MixedFault {
  readonly kind: string;
  readonly durationMs: number;
  readonly [field: string]: unknown;
}

/** An active fault that delays SQL commits on or from a machine. */
export interface CommitDelay {
  readonly machine: string;
  readonly oneIn: number;
  readonly holdMs: number;
  held: number;
}

/** How early a planned fault's time can be, because it is rounded down to milliseconds. */
export const roundingUs = 999;

export const beginsAt = ({ fromUs }: Disturbance, atUs: Micros): boolean =>
  fromUs <= atUs && atUs <= fromUs + roundingUs;

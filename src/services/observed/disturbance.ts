import type { Micros } from '../../base/ids.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';

/** A fault that took effect on a broker or a service. */
export interface Disturbance {
  readonly kind: string;
  readonly machines: readonly string[];
  readonly fromUs: Micros;
  readonly toUs: Micros;
  /** The operation that the fault failed or delayed, such as `Produce payments`. */
  readonly operation?: string;
  /** The source line of the service at which the fault was injected, if there is one. */
  readonly site?: SourceSite | null;
}

/**
 * A fault that a dependency adds to the default faults, written as in a scenario. Its fields are
 * validated elsewhere.
 */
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

/**
 * How much earlier a fault's time in a plan can be than its exact time, because plans round down to
 * milliseconds.
 */
export const roundingUs = 999;

export const beginsAt = ({ fromUs }: Disturbance, atUs: Micros): boolean =>
  fromUs <= atUs && atUs <= fromUs + roundingUs;

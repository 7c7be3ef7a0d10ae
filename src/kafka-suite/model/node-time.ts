/** Time as a node experiences it, for the checks of its timeouts. */
import type { Micros, NodeId } from '../../base/ids.ts';

/** A moment in one process of a node. */
export interface Moment {
  /** Virtual time. */
  readonly atUs: Micros;
  /** The node's monotonic clock. A timeout must not expire early by this clock. */
  readonly clockUs: Micros;
  /** For how long the process has been paused or blocked by its disk so far. */
  readonly heldUs: Micros;
  /** The lowest rate at which the node's clock has run so far, at most 1. */
  readonly slowestRate: number;
}

/** The current moment of a node. `atUs` is the current virtual time. */
export type MomentOf = (node: NodeId, atUs: Micros) => Moment;

/** For nodes that are never held up and have exact clocks. */
export const exactTime: MomentOf = (_, atUs) => ({
  atUs,
  clockUs: atUs,
  heldUs: 0,
  slowestRate: 1,
});

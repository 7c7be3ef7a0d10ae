/** The result of an exploration: for each fault point and fault, what happened. */

import type { ReachedPoint } from '../faults/point.ts';
import type { Column } from './experiments.ts';

/** A cell with several trials shows the outcome that comes last here. */
export const outcomes = [
  'not run',
  'not reached',
  'held',
  'inconclusive',
  'broke in a pair',
  'broke',
] as const;

export type Outcome = (typeof outcomes)[number];

export const worseOf = (a: Outcome, b: Outcome): Outcome =>
  outcomes.indexOf(a) > outcomes.indexOf(b) ? a : b;

export interface Row extends Pick<ReachedPoint, 'service' | 'point' | 'source'> {
  /** A fault that means nothing at the point is left out. */
  readonly cells: Readonly<Partial<Record<Column, Outcome>>>;
}

/** A fault point is a source line of a service, together with one external effect of that line. */

import * as z from 'zod';
import { effects } from '../observed/effect-kinds.ts';
import { actionNames } from './actions.ts';

/** A point has no line number, so a plan survives edits elsewhere in the file. */
export const pointSchema = z.strictObject({
  effect: z.enum(effects),
  operation: z.string().max(300),
  /** Relative to the folder of the service's entry. Empty if no line of the service is known. */
  file: z.string().max(1_000).default(''),
  /** The text of the line, trimmed. */
  code: z.string().max(200).default(''),
  /** Which occurrence of that text in the file, counting from 1. */
  occurrence: z.int().min(1).default(1),
});

export type Point = z.output<typeof pointSchema>;

export const keyOfPoint = ({ effect, operation, file, code, occurrence }: Point): string =>
  JSON.stringify([file, code, occurrence, effect, operation]);

/** A point that a trial reached. */
export interface ReachedPoint {
  readonly service: string;
  readonly point: Point;
  /** The file as reports name it, and the line; null if the line is unknown. */
  readonly source: { readonly path: string; readonly line: number } | null;
  /** The machines that its requests went to. */
  readonly servers: string[];
  /** Counted from the start of chaos, or from the trial's last fault at a point. */
  hits: number;
  /** When the first and the last of those hits were, since chaos began. */
  firstMs: number;
  lastMs: number;
}

export const pointFaultFields = {
  point: pointSchema,
  action: z.enum(actionNames),
  /** The fault acts the nth time that the point is reached, counted over all target machines. */
  hit: z.int().min(1).max(1_000_000).default(1),
  /** Visits count only once the previous `at-point` fault has acted. */
  follows: z.enum(['anywhere', 'on-its-machine']).optional(),
  /** How long the action lasts. The default depends on the action. */
  forMs: z.int().min(1).max(3_600_000).optional(),
};

export type PointFault = z.output<z.ZodObject<typeof pointFaultFields>>;

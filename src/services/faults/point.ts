/**
 * A fault point is a place to inject a fault: a source line of a service, together with one
 * external effect of that line, such as a request.
 */

import * as z from 'zod';
import { effects } from '../observed/effect-kinds.ts';
import { actionNames } from './actions.ts';

/**
 * Identifies a fault point by the text of its source line, not by the line number, so that a saved
 * fault plan survives edits elsewhere in the file.
 */
export const pointSchema = z.strictObject({
  effect: z.enum(effects),
  operation: z.string().max(300),
  /**
   * The source file, relative to the folder of the service's entry file. Empty if no line of the
   * service is known.
   */
  file: z.string().max(1_000).default(''),
  /** The text of the line, trimmed. */
  code: z.string().max(200).default(''),
  /** Which of the file's lines with the text `code` is meant, counting from 1. */
  occurrence: z.int().min(1).default(1),
});

export type Point = z.output<typeof pointSchema>;

export const keyOfPoint = ({ effect, operation, file, code, occurrence }: Point): string =>
  JSON.stringify([file, code, occurrence, effect, operation]);

/** A source line and external effect that a trial reached, with statistics of its visits. */
export interface ReachedPoint {
  readonly service: string;
  readonly point: Point;
  /** The file as reports name it, and the line; null if the line is unknown. */
  readonly source: { readonly path: string; readonly line: number } | null;
  /** The machines to which the requests of this source line went. */
  readonly servers: string[];
  /**
   * How often the line was reached since the fault injection phase began, or since the trial last
   * injected a fault at a request or file operation.
   */
  hits: number;
  /** The times of the first and the last of `hits`, from the start of the fault injection phase. */
  firstMs: number;
  lastMs: number;
}

export const pointFaultFields = {
  point: pointSchema,
  action: z.enum(actionNames),
  /**
   * The fault is injected the nth time that its line is reached, counted over all target machines.
   */
  hit: z.int().min(1).max(1_000_000).default(1),
  /**
   * If set, `hit` counts only from the injection of the previous `at-point` fault: on any machine,
   * or only on the machine where that fault was injected.
   */
  follows: z.enum(['anywhere', 'on-its-machine']).optional(),
  /** How long the action lasts. The default depends on the action. */
  forMs: z.int().min(1).max(3_600_000).optional(),
};

export type PointFault = z.output<z.ZodObject<typeof pointFaultFields>>;

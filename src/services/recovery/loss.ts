/**
 * Says how sure it is that an input without an output will never get one. Everything here is pure:
 * `kafka-services/recovery/missing.ts` reads its input from the trial.
 */

import type { Micros } from '../../base/ids.ts';
import { momentUs } from './times.ts';

/** An input that a service has acknowledged, and that has no output. */
export interface Released {
  /** When the last of its readers committed its offset, or a service accepted its request. */
  readonly releasedUs: Micros;
  /** When the newest input of its partition or route was sent that has its outputs, or -1. */
  readonly overtakenByUs: Micros;
  /** When the last process that received it ended. Infinity while one of them runs. */
  readonly heldUntilUs: Micros;
  /** Whether a table, a key, a file or another topic may hold its id. */
  hasCopy(): boolean;
  /**
   * Whether a process that received it has sent or stored anything that may hide a copy of it. With
   * `countsReads`, so may a read that can call a function, such as a SELECT.
   */
  mayBeHidden(countsReads: boolean): boolean;
  /** Whether a service may still be sent it again, or read it again from its topic. */
  mayComeAgain(): boolean;
}

/**
 * Whether the record is probably lost. That only ends chaos, and decides no verdict: the trial
 * still waits for the record.
 */
export function seemsLost(record: Released, nowUs: Micros): boolean {
  const { releasedUs, overtakenByUs, heldUntilUs } = record;
  const isLeftBehind = overtakenByUs >= releasedUs + momentUs || nowUs >= heldUntilUs + momentUs;
  return isLeftBehind && !record.hasCopy() && !record.mayBeHidden(false);
}

/** Whether no process and no store holds the record, so that no wait can bring its output. */
export const isLost = (record: Released, nowUs: Micros): boolean =>
  nowUs >= record.heldUntilUs + momentUs &&
  !record.mayComeAgain() &&
  !record.hasCopy() &&
  !record.mayBeHidden(true);

/** What a process sent or stored in one request or file operation. */
export interface Sending {
  /** False for a read, and for a write that was rejected or undone. */
  readonly mayBeStored: boolean;
  /** The ids of the flow's inputs that its text has. */
  readonly ids: readonly string[];
}

/**
 * Whether the write may hold a record whose id it does not show, as a compressed or encrypted one
 * does. A write is ruled out only if it names inputs, and all of those have their outputs.
 */
export const mayHide = ({ mayBeStored, ids }: Sending, isDone: (id: string) => boolean): boolean =>
  mayBeStored && !(ids.length > 0 && ids.every(isDone));

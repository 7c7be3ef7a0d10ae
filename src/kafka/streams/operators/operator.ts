import type { DecodedRecord, TaskContext } from '../contract.ts';

export type Headers = DecodedRecord['headers'];
export type Emit = (key: unknown, value: unknown, timestamp: number, headers: Headers) => void;

/** Starts an operator in one task. Returns a handler for each of its inputs. */
export type Operator = (context: TaskContext, emit: Emit) => readonly Emit[];

/** Converts keys or values to and from the text of a store. */
export interface Codec {
  encode(value: unknown): string;
  decode(text: string): unknown;
}

export const isNull = (value: unknown): value is null | undefined =>
  value === null || value === undefined;

/** Reports the record as dropped if it lacks a key or a value, and returns whether it did. */
export function dropIfNull(context: TaskContext, key: unknown, value: unknown): boolean {
  if (!isNull(key) && !isNull(value)) return false;
  context.dropped(isNull(key) ? 'null-key' : 'null-value');
  return true;
}

/** Stored values have the form `<timestamp> <text>`. */
export const stamp = (timestamp: number, text: string): string => `${timestamp} ${text}`;
export const timeOf = (stamped: string): number => Number(stamped.slice(0, stamped.indexOf(' ')));
export const textOf = (stamped: string): string => stamped.slice(stamped.indexOf(' ') + 1);

import { UsageError } from '../sweep/exit.ts';

/** Virtual microseconds of a flag that names a moment in seconds. Throws a UsageError. */
export function traceTimeOf(text: string | undefined, flag: string, otherwise: number): number {
  if (text === undefined) return otherwise;
  if (!/^\d{1,6}(\.\d{1,6})?$/.test(text))
    throw new UsageError(`${flag}: "${text}" is not a time: use virtual seconds, such as 12.4`);
  return Number(text) * 1_000_000;
}

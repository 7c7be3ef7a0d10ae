/**
 * Tells a callback that depends on its own earlier calls from one that reads other state. Both can
 * give two answers for one record. Only the first needs the answer of its first call.
 */

/** What a callback returned for one record. Null: it rejected the record, or gave it no id. */
export interface Answer {
  readonly answer: string | null;
  askAgain(): string | null;
}

/**
 * Whether the callback skips its first calls, as for a header. `first` are its first answers, in
 * the order of the calls, and no time has passed since. After the load, such a callback looks like
 * one that reads other state and has come to accept the first records.
 */
export function skipsFirstCalls(first: readonly Answer[]): boolean {
  const accepts = first.map(({ answer }) => answer !== null);
  const rejected = first.slice(0, Math.max(0, accepts.indexOf(true)));
  // A further call would shift a callback that rejects every nth call.
  if (rejected.length === 0 || isPeriodic(accepts.slice(0, accepts.lastIndexOf(true) + 1)))
    return false;
  return rejected.some(({ askAgain }) => askAgain() !== null);
}

function isPeriodic(values: readonly boolean[]): boolean {
  for (let period = 2; 2 * period <= values.length; period++)
    if (values.every((one, at) => at < period || one === values[at - period])) return true;
  return false;
}

/** `later` are its answers after the load. It may call the callback, and so change its state. */
export function dependsOnItsCalls(later: readonly Answer[]): boolean {
  // It accepts each record once, or only the first few.
  if (later.every(({ answer }) => answer === null)) return true;
  return later.some(({ answer, askAgain }) => askAgain() !== answer || askAgain() !== answer);
}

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
  const span = accepts.slice(0, accepts.lastIndexOf(true) + 1);
  // Further calls would shift a callback that accepts or rejects every nth call.
  if (span[0] !== false || 2 * span.filter(Boolean).length < span.length || isPeriodic(span))
    return false;
  const skipped = span.indexOf(true);
  if (!changesAtOnce(first.slice(0, skipped))) return false;
  // Repeat the remaining calls, so a callback that remembers its previous record keeps its state.
  for (const { askAgain } of first.slice(skipped)) askAgain();
  return true;
}

/** Repeats all the calls in order, and returns whether an answer has changed. */
export const changesAtOnce = (answers: readonly Answer[]): boolean =>
  answers.filter(({ answer, askAgain }) => askAgain() !== answer).length > 0;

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

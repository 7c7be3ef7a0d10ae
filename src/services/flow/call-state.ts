/**
 * Tells a callback that depends on its own earlier calls from one that reads other state. Both can
 * give two answers for one record. Only the first needs the answer of its first call.
 */

/** What a callback returned for one record. Null: it rejected the record, or gave it no id. */
export interface TwoAnswers {
  readonly early: string | null;
  readonly later: string | null;
  askAgain(): string | null;
}

/** `all` is in the order of the first calls. It may call the callback, and so change its state. */
export function dependsOnItsCalls(all: readonly TwoAnswers[]): boolean {
  const first = all.find(({ later }) => later !== null);
  // It accepts each record once, or only the first few.
  if (first === undefined) return true;
  const onlyAdds = all.every(({ early, later }) => early === null || early === later);
  // It skips its first calls, or the first call for each key.
  if (onlyAdds && first.early === null) return true;
  return all.some(({ later, askAgain }) => askAgain() !== later || askAgain() !== later);
}

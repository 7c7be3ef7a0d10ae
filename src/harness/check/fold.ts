/**
 * One cause often violates many properties. A violation that follows from another in the same scope
 * is reported with its cause instead of separately.
 */
import type { BaseViolation } from './check.ts';

export function foldConsequences(
  violations: readonly BaseViolation[],
  causesOf: (property: string) => readonly string[],
): BaseViolation[] {
  const causeOf = (violation: BaseViolation): BaseViolation | undefined => {
    for (const cause of causesOf(violation.property)) {
      const found = violations.find(
        (other) => other.property === cause && other.scope === violation.scope,
      );
      if (found !== undefined) return found;
    }
    return undefined;
  };
  const kept = violations.filter((violation) => causeOf(violation) === undefined);
  return kept.map((violation) => {
    const folded = violations.filter((other) => rootOf(other, causeOf) === violation);
    const brokeWith = [...new Set(folded.map(({ property }) => property))];
    return { ...violation, brokeWith: brokeWith.filter((name) => name !== violation.property) };
  });
}

function rootOf(
  violation: BaseViolation,
  causeOf: (violation: BaseViolation) => BaseViolation | undefined,
): BaseViolation {
  const cause = causeOf(violation);
  return cause === undefined ? violation : rootOf(cause, causeOf);
}

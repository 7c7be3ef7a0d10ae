/**
 * How a check leaves a case early. A bare `return` could hide a case that nobody decided, so each
 * exit says which kind it is: one of these constants, or `return skipped(property, excuse)` for a
 * real case that the check cannot decide. A `continue` ends its line with `// holds`, `// reported`
 * or `// no case`, unless it directly follows `skipped(...)` or `report(...)`.
 */

/** The case was examined, and nothing is wrong with it that has not been reported. */
export const holds: undefined = undefined;

/** This case is in the result: as a violation, a warning, or a reason against a pass. */
export const reported: undefined = undefined;

/** This is not a case of the property, or the function only keeps the check's model. */
export const noCase: undefined = undefined;

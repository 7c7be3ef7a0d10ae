/** Errors in a scenario or plan. */
import type * as z from 'zod';
import { withUpgradeStep } from '../../stored/names.ts';

/** An invalid scenario or plan. The message names each invalid field. */
export class InvalidInputError extends Error {
  override readonly name = 'InvalidInputError';
}

/** `faults.script.0.atMs: expected int, not "soon"`, one part a field. */
export function explain(error: Pick<z.ZodError, 'issues'>, input: unknown): string {
  return error.issues
    .map((issue) => {
      const given = issue.path.reduce<unknown>(
        (value, key) => (value as never)?.[key as never],
        input,
      );
      const told = given === undefined || typeof given === 'object' ? '' : `, not ${shown(given)}`;
      return withUpgradeStep(`${issueInWords(issue)}${told}`);
    })
    .join('; ');
}

function shown(value: unknown): string {
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

type Issue = z.core.$ZodIssue;

/** What is wrong with a field, and which: `acks: expected "all", or expected 0`. */
export const issueInWords = (issue: Issue): string =>
  `${issue.path.join('.') || '(all)'}: ${wrongOf(issue)}`;

/** Of several shapes that a field may have zod itself names none. */
function wrongOf(issue: Issue): string {
  if (issue.code === 'invalid_key') return issue.issues[0]?.message ?? issue.message;
  if (issue.code !== 'invalid_union' || issue.errors.length === 0) return issue.message;
  const shapes = issue.errors.flatMap(([first]) => {
    if (first === undefined) return [];
    const wrong = wrongOf(first).replace(/^Invalid input: /, '');
    return [first.path.length === 0 ? wrong : `${first.path.join('.')}: ${wrong}`];
  });
  return shapes.join(', or ');
}

export function invalidScenario(input: unknown, problems: readonly string[]): InvalidInputError {
  const name = (input as { name?: unknown } | null)?.name;
  const which = typeof name === 'string' ? `"${name}"` : '(without a name)';
  return new InvalidInputError(`scenario ${which}: ${problems.join('; ')}`);
}

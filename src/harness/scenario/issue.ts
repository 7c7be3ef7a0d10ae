import type * as z from 'zod';

type Issue = z.core.$ZodIssue;

/** What is wrong with a field, and which: `acks: expected "all", or expected 0`. */
export const issueInWords = (issue: Issue): string =>
  `${issue.path.join('.') || '(all)'}: ${wrongOf(issue)}`;

/** Of several shapes that a field may have zod itself names none. */
function wrongOf(issue: Issue): string {
  if (issue.code !== 'invalid_union' || issue.errors.length === 0) return issue.message;
  const shapes = issue.errors.flatMap(([first]) => {
    if (first === undefined) return [];
    const wrong = wrongOf(first).replace(/^Invalid input: /, '');
    return [first.path.length === 0 ? wrong : `${first.path.join('.')}: ${wrong}`];
  });
  return shapes.join(', or ');
}

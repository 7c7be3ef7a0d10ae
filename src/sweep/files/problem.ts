import * as z from 'zod';
import { issueInWords } from '../../harness/scenario/input-error.ts';

/**
 * What went wrong in a sentence: with the code of the file system, such as ENOSPC, or the fields
 * of a file that are not as they should be.
 */
export function problemOf(error: unknown): string {
  if (error instanceof z.ZodError) return error.issues.map(issueInWords).join('; ');
  const { code, message } = error as NodeJS.ErrnoException;
  // Deno leaves it out of some.
  const problem = code === undefined || message.includes(code) ? message : `${code}: ${message}`;
  return code === 'ENOSPC' ? `${problem}: ${remedy}` : problem;
}

const remedy = 'free some space, or set --output-dir to a directory on another disk';

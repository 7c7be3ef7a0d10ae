/** Validates the options of a function that declares a dependency. */
import type * as z from 'zod';
import { explain, InvalidInputError } from '../../harness/scenario/input-error.ts';

/** Throws InvalidInputError that names the function and each invalid field. */
export function parseOptions<T>(kind: string, schema: z.ZodType<T>, given: unknown): T {
  const parsed = schema.safeParse(given);
  if (parsed.success) return parsed.data;
  throw new InvalidInputError(`${kind}(): ${explain(parsed.error, given)}`);
}

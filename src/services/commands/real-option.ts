/**
 * The `real` option of a built-in dependency, such as a database. It runs the server that is
 * installed on the host, instead of Ordeal's simulation of it.
 */

import * as z from 'zod';
import { InvalidInputError, issueInWords } from '../../harness/scenario/input-error.ts';
import type { serverSchema } from '../context/machines.ts';

export interface RealOptions {
  /** The path of the server's program. */
  readonly program?: string | undefined;
  /** Settings of the server, by their names in its configuration file. */
  readonly settings?: Readonly<Record<string, string | number>> | undefined;
}

/** The entry of a scenario's `machines` that runs a dependency's installed server program. */
export interface RealServerMachine {
  readonly command: string[];
  readonly cwd: string;
  readonly user?: string;
  readonly defaultEnv: false;
  readonly server: z.input<typeof serverSchema>;
}

const schema = z.strictObject({
  real: z.strictObject(
    {
      program: z.string().min(1).optional(),
      settings: z
        .record(z.string().regex(/^\w[\w.-]*$/), z.union([z.string(), z.number()]))
        .optional(),
    },
    'expected true, or an object with program and settings',
  ),
});

/** Validates the `real` option of the dependency `kind`. Throws InvalidInputError if invalid. */
export function realOptionsOf(kind: string, real: unknown): RealOptions {
  const { data, error } = schema.safeParse({ real: real === true ? {} : real });
  if (error) throw new InvalidInputError(`${kind}(): ${error.issues.map(issueInWords).join('; ')}`);
  return data.real;
}

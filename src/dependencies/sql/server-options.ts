/** The options that `mongodb()` and `mysql()` have in common. */
import * as z from 'zod';
import { InvalidInputError, issueInWords } from '../../harness/scenario/input-error.ts';
import type { FileAddress } from '../../services/context/machines.ts';

export type Init = string | FileAddress | readonly (string | FileAddress)[];

export interface ServerOptions {
  /** The path of the server's program. The default is the one on the PATH. */
  readonly program?: string;
  /**
   * A script, the URL of a file, or a list of them. What names no database runs in each database
   * that a service uses, except those in `databases`.
   */
  readonly init?: Init;
  /** The scripts of single databases, by name. */
  readonly databases?: Readonly<Record<string, { readonly init?: Init }>>;
}

/** A command of an init script. `database` is null if it names none. */
export interface InitStep<Command> {
  /** The field, the file and the line, for errors. */
  readonly place: string;
  readonly database: string | null;
  readonly command: Command;
  /** The statements of the script from which `command` was made. */
  readonly written?: readonly string[];
}

const script = z.union([z.string(), z.instanceof(URL)]);
const init = z
  .union([script, z.array(script)], 'expected text, a file URL, or a list of them')
  .default([]);

export const serverOptions = z.strictObject({
  program: z.string().min(1).optional(),
  init,
  databases: z.record(z.string().min(1).max(63), z.strictObject({ init })).default({}),
});

export const invariantsOf = <Holds extends z.ZodType>(holds: Holds) =>
  z
    .array(
      z.strictObject({
        name: z.string().min(1).max(200),
        holds,
        when: z.enum(['end', 'each-commit']).default('end'),
      }),
    )
    .max(50)
    .default([]);

/** Validates the options and reads their scripts. Throws InvalidInputError. */
export function readOptions<Options extends z.output<typeof serverOptions>, Command>(
  kind: string,
  schema: z.ZodType<Options>,
  options: unknown,
  read: (given: string | URL, field: string) => InitStep<Command>[],
): Options & { readonly steps: InitStep<Command>[] } {
  const { data, error } = schema.safeParse(options);
  if (error) throw new InvalidInputError(`${kind}(): ${error.issues.map(issueInWords).join('; ')}`);
  try {
    const steps = [[null, data] as const, ...Object.entries(data.databases)].flatMap(
      ([name, one]) =>
        [one.init]
          .flat()
          .flatMap((given) => read(given, name === null ? 'init' : `databases.${name}.init`))
          .map((step) => ({ ...step, database: step.database ?? name })),
    );
    return { ...data, steps };
  } catch (problem) {
    throw new InvalidInputError(`${kind}(): ${(problem as Error).message}`);
  }
}

/** What real processes used of the host, and how that differs between two runs. */

import * as z from 'zod';

export type Architecture = 'x86-64' | 'arm64';

/** What real processes on the virtual clock used of the host. An exact replay needs the same. */
export interface Toolchain {
  /** Missing in the results of releases that ran only on x86-64. */
  readonly architecture?: Architecture | undefined;
  readonly kernel: string;
  readonly processor: string;
  /** Whether the processes saw Ordeal's fixed processor instead. */
  readonly isProcessorFixed: boolean;
  readonly userId: number;
  /** The variables that they inherited from the shell. */
  readonly variables: Readonly<Record<string, string>>;
  /** By path, a hash of each installed program and library that ran. */
  readonly files: Readonly<Record<string, string>>;
  /** The same for the programs, jars and Python modules of the project. */
  readonly ownFiles: Readonly<Record<string, string>>;
}

const texts = z.record(z.string(), z.string());

export const toolchainSchema: z.ZodType<Toolchain> = z.looseObject({
  architecture: z.enum(['x86-64', 'arm64']).optional(),
  kernel: z.string(),
  processor: z.string(),
  isProcessorFixed: z.boolean(),
  userId: z.int(),
  variables: texts,
  files: texts,
  ownFiles: texts,
});

export const architectureOf = ({ architecture = 'x86-64' }: Toolchain): Architecture =>
  architecture;

const mostNamed = 5;

export const someOf = (names: readonly string[]): string =>
  names.slice(0, mostNamed).join(', ') +
  (names.length > mostNamed ? ` and ${names.length - mostNamed} more` : '');

export const changedFiles = (before: Toolchain['files'], now: Toolchain['files']): string[] =>
  Object.keys(before).filter((path) => path in now && now[path] !== before[path]);

/** Names what differs, apart from the project's own files. Null if nothing does. */
export function otherToolchain(
  before: Toolchain | undefined,
  now: Toolchain | undefined,
): string | null {
  if (now === undefined) return null;
  if (before === undefined) return 'the toolchain of the earlier run is not known';
  const values = (what: string, of: (one: Toolchain) => string | number): string[] =>
    of(before) === of(now) ? [] : [`${what} is ${of(now)}, and was ${of(before)}`];
  // Every program differs with the architecture, so the other differences say nothing.
  const [other] = values('the architecture', architectureOf);
  if (other !== undefined) return other;
  const changed = changedFiles(before.files, now.files);
  const added = Object.keys(now.files).filter((path) => !(path in before.files));
  const missing = Object.keys(before.files).filter((path) => !(path in now.files));
  const differences = [
    ...(changed.length > 0 ? [`there is another version of ${someOf(changed)}`] : []),
    // A run that only loads more, or only less, took another path through the same toolchain.
    ...(added.length > 0 && missing.length > 0
      ? [`${someOf(added)} ran, and ${someOf(missing)} did not`]
      : []),
    ...Object.keys({ ...before.variables, ...now.variables }).flatMap((name) =>
      values(name, ({ variables }) => variables[name] ?? 'not set'),
    ),
    ...values('the kernel', ({ kernel }) => kernel),
    ...values('the processor', (one) => (one.isProcessorFixed ? "Ordeal's own" : one.processor)),
    ...values('the user id', ({ userId }) => userId),
  ];
  return differences.length === 0 ? null : `the toolchain differs: ${differences.join('; ')}`;
}

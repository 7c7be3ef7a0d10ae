/** `ordeal report --merge`: the blobs of several machines, told as one sweep. */

import { join } from 'node:path';
import type { Blob } from '../../report/blob.ts';
import { merged } from '../../report/merge.ts';
import { outcomeOf } from '../../report/outcome.ts';
import { type DistinctFailure, type Reproduce, runKey } from '../../report/reporter.ts';
import { missingRealStarts } from '../../report/snapshots.ts';
import { exitCodeOf, UsageError } from '../../sweep/exit.ts';
import { writeAside } from '../../sweep/files/write-aside.ts';
import { checkCompleteness } from '../../sweep/merge/completeness.ts';
import { readBlobs } from '../../sweep/merge/read-blobs.ts';
import { assetsFor } from '../../sweep/results/pages/failure-pages.ts';
import { chosenReporters, Reports } from '../../sweep/results/reports.ts';
import { reproduceCommand, strictIf } from '../../sweep/results/reproduce.ts';
import { idleKinds } from '../../sweep/run/idle.ts';
import { lastFailedFile } from '../../sweep/run/last-failed.ts';
import { Problems } from '../../sweep/run/problems.ts';
import { inOrder } from '../../sweep/run/totals.ts';
import { readStore, storeFolder } from '../../sweep/triage/store.ts';
import { needsStrict } from '../../trial/checks/registry.ts';

export interface MergeFlags {
  readonly merge?: string;
  readonly reporter?: readonly string[];
  readonly outputDir?: string;
}

/** Returns the exit code of the whole sweep. It is 0 only if no part is missing. */
export async function merge(
  folder: string,
  { reporter, outputDir }: Omit<MergeFlags, 'merge'>,
): Promise<number> {
  const reporters = chosenReporters(reporter ?? ['default']);
  const { blobs: found, unreadable } = readBlobs(folder);
  if (found.length === 0) {
    const why = unreadable.join('; ') || 'run the shards with --reporter blob';
    throw new UsageError(`--merge: no blob files in ${folder}: ${why}`);
  }
  const { accepted, problems: gaps } = checkCompleteness(found);
  const blobs = accepted.map(({ blob }) => blob);
  const directory = outputDir ?? 'reports';
  // A store of a later release is refused before anything is written.
  readStore(storeFolder(directory), () => {});
  const { start, end: whole } = merged(blobs, inOrder, idleKinds);
  const troubles = new Problems();
  const failures = whole.failures.map((one) => keptHere(one, blobs, directory, troubles));
  const problems = [
    ...[...gaps, ...unreadable].map((message) => ({ kind: 'incomplete', message }) as const),
    ...(whole.problems ?? []),
    ...missingRealStarts(whole.records),
    ...troubles.errors,
  ];
  const end = { ...whole, failures, problems, outputDirectory: directory };
  const commands = Object.assign({}, ...blobs.map(({ reproduce }) => reproduce));
  const reproduce: Reproduce = (record) => commands[runKey(record)] ?? '';
  const reports = new Reports(reporters, directory, reproduce, await assetsFor(reporters));
  reports.begin(start);
  reports.replayed(end.replayed);
  for (const record of end.records) reports.record(record);
  const reported = reports.end(end, lastFailedFile(start, end, []));
  troubles.notSaved(reported.problem);
  return exitCodeOf[outcomeOf(reported.end)];
}

/** Its files come into our own store, as when one store is copied into another. */
function keptHere(
  failure: DistinctFailure,
  blobs: readonly Blob[],
  directory: string,
  troubles: Problems,
): DistinctFailure {
  const folder = storeFolder(directory);
  const { id } = failure;
  const files = Object.assign({}, ...blobs.map(({ store }) => store[id] ?? {}));
  troubles.notSaved(writeAside(join(folder, id), files));
  const known = readStore(folder, troubles.warn).find((one) => one.id === id);
  if (known === undefined) return failure;
  const { file, seed, plan } = known.smallest;
  return {
    ...failure,
    reproduce: strictIf(
      needsStrict(failure.property),
      reproduceCommand(file, seed, join(folder, id, plan), null),
    ),
  };
}

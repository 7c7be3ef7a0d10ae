/** `ordeal report --merge`: the blobs of several machines, told as one sweep. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Blob, runKey } from '../../report/blob.ts';
import { merged } from '../../report/merge.ts';
import type { DistinctFailure, Reproduce } from '../../report/reporter.ts';
import { UsageError } from '../exit.ts';
import { assetsFor } from '../pages/tell-why.ts';
import { chosenReporters, Reports } from '../reports.ts';
import { reproduceCommand } from '../reproduce.ts';
import { codeFor, inOrder } from '../sweep/conduct.ts';
import { idleKinds } from '../sweep/idle.ts';
import { Troubles } from '../sweep/troubles.ts';
import { readStore, storeFolder } from '../triage/store.ts';
import { writeAside } from '../write-aside.ts';

export interface MergeFlags {
  readonly merge?: string;
  readonly reporter?: readonly string[];
  readonly outputDir?: string;
}

/** Gives the exit code that one sweep of all of it would have had. Throws a UsageError. */
export async function merge(
  folder: string,
  { reporter, outputDir }: Omit<MergeFlags, 'merge'>,
): Promise<number> {
  const reporters = chosenReporters(reporter ?? ['default']);
  const blobs = blobsIn(folder);
  const directory = outputDir ?? 'reports';
  const { start, end: whole } = merged(blobs, inOrder, idleKinds);
  const troubles = new Troubles(null);
  const failures = whole.failures.map((one) => keptHere(one, blobs, directory, troubles));
  const end = { ...whole, failures, outputDirectory: directory };
  const commands = Object.assign({}, ...blobs.map(({ reproduce }) => reproduce));
  const reproduce: Reproduce = (record) => commands[runKey(record)] ?? '';
  const reports = new Reports(reporters, directory, reproduce, await assetsFor(reporters));
  reports.begin(start);
  reports.replayed(end.replayed);
  for (const record of end.records) reports.record(record);
  troubles.notKept(reports.end(end));
  return codeFor(end, troubles.any);
}

/** Its files come into our own store, as when one store is copied into another. */
function keptHere(
  failure: DistinctFailure,
  blobs: readonly Blob[],
  directory: string,
  troubles: Troubles,
): DistinctFailure {
  const folder = storeFolder(directory);
  const { id } = failure;
  const files = Object.assign({}, ...blobs.map(({ store }) => store[id] ?? {}));
  troubles.notKept(writeAside(join(folder, id), files));
  const known = readStore(folder, troubles.tell).find((one) => one.id === id);
  if (known === undefined) return failure;
  const { file, seed, plan } = known.smallest;
  return { ...failure, reproduce: reproduceCommand(file, seed, join(folder, id, plan), null) };
}

function blobsIn(folder: string): Blob[] {
  const blobs = filesBelow(folder).flatMap(blobIn);
  if (blobs.length > 0) return blobs;
  throw new UsageError(`--merge: no blob files in ${folder}: run the shards with --reporter blob`);
}

function filesBelow(folder: string): string[] {
  try {
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    return names.filter((name) => name.endsWith('.json')).map((name) => join(folder, name));
  } catch (error) {
    throw new UsageError(`--merge: ${(error as Error).message}`);
  }
}

/** Other files may lie there too. */
function blobIn(file: string): Blob[] {
  const text = readFileSync(file, 'utf8');
  if (!text.startsWith('{"is":"ordeal-blob"')) return [];
  try {
    const blob = JSON.parse(text) as Blob;
    if (blob.version === 2) return [blob];
  } catch (error) {
    throw new UsageError(`--merge: ${file} is damaged: ${(error as Error).message}`);
  }
  throw new UsageError(`--merge: ${file} was written by another version of ordeal`);
}

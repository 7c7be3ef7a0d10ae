/** Finds and validates the blobs below a directory. A blob comes from another machine. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { Blob } from '../../report/blob.ts';
import { runKey } from '../../report/reporter.ts';
import { blobVersion, upgradedBlob } from '../../stored/blob.ts';
import { NewerFormatError, readFormatVersion } from '../../stored/version.ts';
import { UsageError } from '../exit.ts';
import { problemOf } from '../files/problem.ts';
import { readLimited, readStart } from '../files/read-limited.ts';
import { nameSchema, recordSchema, seedSchema } from '../run/record-schema.ts';

const mostMiB = 256;
const marker = '{"is":"ordeal-blob"';

export interface BlobFile {
  readonly file: string;
  readonly blob: Blob;
}

const text = z.string();
const identitySchema = z.object({
  shard: z
    .object({ index: z.int().min(1), count: z.int().min(1).max(10_000) })
    .refine(({ index, count }) => index <= count, 'the index is above the count'),
  seeds: text,
  options: z.array(text),
  ordeal: text.nullable(),
  scenarios: z.array(z.object({ name: nameSchema, file: text, code: text })),
});
const blobSchema = z.object({
  version: z.int().min(2),
  start: z.object({
    version: text,
    commit: text,
    scenarios: z.array(nameSchema),
    startedMs: z.number(),
    runs: z.int().min(0).nullable(),
    identity: identitySchema.optional(),
  }),
  end: z.object({
    records: z.array(recordSchema),
    differences: z.array(z.object({ scenario: nameSchema, seed: seedSchema })).nullable(),
    failures: z.array(z.object({ id: nameSchema, scenario: nameSchema, seeds: z.int() })),
    replayed: z.array(z.object({ id: nameSchema, scenario: nameSchema })),
    wallMs: z.number(),
    reads: z.record(text, text).optional(),
    cut: z.enum(['interrupted', 'enough failures', 'out of time']).nullable(),
    problems: z.array(z.object({ kind: text, message: text })).optional(),
  }),
  reproduce: z.record(text, text),
  store: z.record(nameSchema, z.record(nameSchema, text)),
});

/** `unreadable` has a message for each damaged blob. Throws a NewerFormatError or a UsageError. */
export function readBlobs(folder: string): { blobs: BlobFile[]; unreadable: string[] } {
  const blobs: BlobFile[] = [];
  const unreadable: string[] = [];
  for (const file of filesBelow(folder).filter(mayBeBlob)) {
    try {
      const stored: unknown = JSON.parse(readLimited(file, mostMiB).trimStart());
      readFormatVersion(stored, file, blobVersion);
      const blob = upgradedBlob(stored, runKey);
      blobSchema.parse(blob);
      blobs.push({ file, blob: blob as Blob });
    } catch (error) {
      if (error instanceof NewerFormatError) throw error;
      unreadable.push(`${file} is unreadable: ${problemOf(error).slice(0, 300)}`);
    }
  }
  return { blobs, unreadable };
}

function filesBelow(folder: string): string[] {
  try {
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    const files = names.filter((name) => name.endsWith('.json')).map((name) => join(folder, name));
    return files.filter((file) => !statSync(file, { throwIfNoEntry: false })?.isDirectory()).sort();
  } catch (error) {
    throw new UsageError(`--merge: ${(error as Error).message}`);
  }
}

/** Other JSON files may be there too. An empty file may be a blob whose upload failed. */
function mayBeBlob(file: string): boolean {
  const start = readStart(file).replace(/\s/g, '');
  return start.startsWith(marker) || marker.startsWith(start);
}

/**
 * Lets `replay`, `shrink` and `report` go on from the work of the sweep that found a failure. Each
 * note is a cache: it counts only while Ordeal's version, the scenario's code, the plan, the
 * result and the sources that it quotes are those for which it was written.
 */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageVersion } from '../about.ts';
import { writeAside } from '../files/write-aside.ts';
import type { Failure } from '../trial/facts.ts';
import { planName, resultName } from './output.ts';

interface Notes {
  /** Written by the trial that explained the failure in `result.json`. */
  readonly explained: Partial<Pick<Failure, 'signature' | 'start'>>;
  /** Written with the report page, which has this digest and prints this command. */
  readonly page: { readonly digest: string; readonly reproduce: string };
}

/** The results of one trial, and the digest of its scenario's code as it is now. */
export interface KeptResults {
  readonly folder: string;
  readonly code: string;
}

const fileOf = (name: keyof Notes): string => `.${name}.json`;

/** Null if a file cannot be read. */
export function digestOfFiles(...paths: readonly string[]): string | null {
  try {
    const hash = createHash('sha256');
    for (const path of paths) hash.update(readFileSync(path));
    return hash.digest('hex').slice(0, 16);
  } catch {
    return null;
  }
}

function keyOf({ folder, code }: KeptResults): string | null {
  const files = digestOfFiles(join(folder, planName), join(folder, resultName));
  return files && `${packageVersion()} ${code} ${files} ${sourcesOf(join(folder, resultName))}`;
}

/**
 * The digests of the files that the result's stories quote. The digest of the code misses a file
 * that a real process, or a computed `import()`, loads.
 */
function sourcesOf(result: string): string {
  const paths = new Set<string>();
  JSON.parse(readFileSync(result, 'utf8'), (_, value) => {
    if (typeof value?.file === 'string' && 'line' in value) paths.add(value.file);
    return value;
  });
  return [...paths].map((path) => digestOfFiles(path)).join();
}

/** A note that cannot be written only costs a later command time. */
export function saveNote<Name extends keyof Notes>(
  results: KeptResults,
  name: Name,
  note: Notes[Name],
): void {
  const key = keyOf(results);
  if (key !== null) writeAside(results.folder, { [fileOf(name)]: JSON.stringify({ key, note }) });
}

/** Null if the note is missing, damaged or outdated. */
export function currentNote<Name extends keyof Notes>(
  results: KeptResults,
  name: Name,
): Notes[Name] | null {
  try {
    const { key, note } = JSON.parse(readFileSync(join(results.folder, fileOf(name)), 'utf8'));
    return key !== null && key === keyOf(results) ? (note ?? null) : null;
  } catch {
    return null;
  }
}

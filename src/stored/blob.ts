/**
 * Converts a blob, the file of results that one shard of a run saves for merging, from any
 * release's format to today's, before it is validated.
 */

import { each, fields, isObject, type Json } from './json.ts';
import { upgradedSweep } from './result.ts';

/**
 * The current format version of blobs. Version 3 added `start.identity`, `end.problems` and
 * `mutedRuns`. Version 4 has today's names of faults and properties.
 */
export const blobVersion = 4;

/** Converts a blob to the current format. `keyOf` returns a run's key for the list `mutedRuns`. */
export function upgradedBlob(blob: unknown, keyOf: (run: never) => string): unknown {
  if (!isObject(blob) || blob.version === blobVersion) return blob;
  const named = fields({ end: upgradedSweep })(blob);
  return blob.version === 2 ? fields({ end: (end) => withMutedRuns(end, keyOf) })(named) : named;
}

/**
 * Adds `mutedRuns`, the trials whose failure is muted, to a blob of version 2, which only counted
 * them. They can be inferred if all failures of a scenario are muted.
 */
function withMutedRuns(end: unknown, keyOf: (run: never) => string): unknown {
  const { records, failures } = Object(end) as Json;
  if (!Array.isArray(records) || !Array.isArray(failures)) return end;
  const unmuted = new Set(failures.map((one) => one?.status !== 'muted' && one?.scenario));
  const withRuns = (failure: unknown): unknown => {
    if (!isObject(failure) || unmuted.has(failure.scenario)) return failure;
    const failed = records.filter(
      (run) => run?.scenario === failure.scenario && run.verdict === 'fail',
    );
    return { ...failure, mutedRuns: failed.map((run) => keyOf(run as never)) };
  };
  return fields({ failures: each(withRuns) })(end);
}

/** Converts the blob of any release to today's format, before it is validated. */

import { each, fields, isObject, type Json } from './json.ts';
import { upgradedSweep } from './result.ts';

/** Version 3 added `start.identity`, `end.problems` and `mutedRuns`, and version 4 has today's names. */
export const blobVersion = 4;

/** `keyOf` names a run in `mutedRuns`. */
export function upgradedBlob(blob: unknown, keyOf: (run: never) => string): unknown {
  if (!isObject(blob) || blob.version === blobVersion) return blob;
  const named = fields({ end: upgradedSweep })(blob);
  return blob.version === 2 ? fields({ end: (end) => withMutedRuns(end, keyOf) })(named) : named;
}

/** Version 2 only counts muted trials. They are known if a scenario has no other failure. */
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

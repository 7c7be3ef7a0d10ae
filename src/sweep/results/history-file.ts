import { readFormatVersion } from '../../stored/version.ts';

/** The format of `history.jsonl.gz`. Formats 1 and 2 have the same lines, but no header line. */
export const historyVersion = 3;

/** Throws if the first line of the history in `path` is the header of a newer format. */
export function checkHistoryVersion(first: unknown, path: string): void {
  if ((first as { type?: unknown } | null)?.type === 'history')
    readFormatVersion(first, path, historyVersion);
}
